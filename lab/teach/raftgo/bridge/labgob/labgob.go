// Package labgob replaces the course's package of that name if the student's folder does not include it.
package labgob

import (
	"encoding/gob"
	"io"
)

type LabEncoder struct{ *gob.Encoder }

type LabDecoder struct{ *gob.Decoder }

func NewEncoder(to io.Writer) *LabEncoder { return &LabEncoder{gob.NewEncoder(to)} }

func NewDecoder(from io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(from)} }

func Register(value interface{}) { gob.Register(value) }

func RegisterName(name string, value interface{}) { gob.RegisterName(name, value) }
