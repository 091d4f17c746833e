//go:build wasip1

package lab

import "math/rand"

// salt differs between servers while their packages are initialised, and is 0 afterwards.
var salt = rand.Int63()

// Seed replaces rand.Seed, and does nothing. In the course's tests, all servers share one
// generator, so equal seeds do not give them equal timeouts. Here they would.
func Seed(int64) {}

// NewSource replaces rand.NewSource. In the course's tests, all servers also share a generator in a
// package variable, so such a generator gets a different seed on each server here.
func NewSource(seed int64) rand.Source { return rand.NewSource(seed ^ salt) }
