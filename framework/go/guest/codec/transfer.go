package codec

import (
	"bytes"
	"encoding/gob"
)

// A stream is a gob encoder and decoder that are reused, so that each type is described only once.
// That description is most of gob's work for a small value.
type stream struct {
	encoder *gob.Encoder
	decoder *gob.Decoder
}

// Transfer sends value to target through gob.
func (c *Codec) Transfer(value, target any) {
	if c.stream == nil {
		buffer := new(bytes.Buffer)
		c.stream = &stream{gob.NewEncoder(buffer), gob.NewDecoder(buffer)}
	}
	err := c.stream.encoder.Encode(value)
	if err == nil {
		err = c.stream.decoder.Decode(target)
	}
	if err != nil {
		c.stream = nil
		panic(err)
	}
}
