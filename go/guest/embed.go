// Package guest holds the packages that are compiled to wasm together with a solution.
package guest

import "embed"

// Sources has their files.
//
//go:embed codec host lab labgob labrpc state
var Sources embed.FS
