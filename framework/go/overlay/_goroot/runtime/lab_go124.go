//go:build go1.24

package runtime

const labWaitGroupReason = waitReasonSyncWaitGroupWait
