// Package guest holds the packages that are compiled to wasm together with a solution.
package guest

import "embed"

// Sources holds the source files of the guest packages.
//
//go:embed codec host lab labgob labrpc state
var Sources embed.FS
