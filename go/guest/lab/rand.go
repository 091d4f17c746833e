//go:build wasip1

package lab

import "math/rand"

// It differs between servers while their packages are initialised, and is 0 afterwards.
var salt = rand.Int63()

// Seed takes the place of rand.Seed. In the course's tests, all servers share one generator, so
// equal seeds do not give them equal timeouts.
func Seed(int64) {}

// NewSource takes the place of rand.NewSource. The same holds for a generator in a package variable.
func NewSource(seed int64) rand.Source { return rand.NewSource(seed ^ salt) }
