// Package labgob stands in for the course's wrapper of gob, if a solution comes without it.
package labgob

import "encoding/gob"

// The course's names for the types of gob.
type (
	LabEncoder = gob.Encoder
	LabDecoder = gob.Decoder
)

// The functions of gob.
var (
	NewEncoder   = gob.NewEncoder
	NewDecoder   = gob.NewDecoder
	Register     = gob.Register
	RegisterName = gob.RegisterName
)
