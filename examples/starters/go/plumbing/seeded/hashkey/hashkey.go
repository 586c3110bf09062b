//go:build seeded

// Package hashkey fixes the random key of Go's hash function in virtual time. The key decides the order of maps with
// more than eight entries, and must not change once a map is filled. This package imports nothing, so that Go
// initializes it before those that have maps.
package hashkey

import _ "unsafe" // for go:linkname

//go:linkname arguments runtime.argslice
var arguments []string

//go:linkname aesKey internal/runtime/maps.aeskeysched
var aesKey [128]byte

//go:linkname keyWithoutAES internal/runtime/maps.hashkey
var keyWithoutAES [4]uintptr

func init() {
	if len(arguments) != 2 || arguments[1] != "simulate" {
		return
	}
	for at := range aesKey {
		aesKey[at] = byte(at)
	}
	keyWithoutAES = [4]uintptr{0x9e3779b9, 0x85ebca6b, 0xc2b2ae35, 0x27d4eb2f}
}
