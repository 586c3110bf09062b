//go:build wasip1
// +build wasip1

package contract

import (
	"io"
	"net/url"
	"strings"
)

// This file declares the parts of net/http that the handler uses. Importing net/http would triple the size of
// the WebAssembly module, and slow down every start of a node.

// A Header maps lower-case names to values.
type Header map[string]string

func (h Header) Get(name string) string { return h[strings.ToLower(name)] }

func (h Header) Set(name, value string) { h[strings.ToLower(name)] = value }

type Request struct {
	Method string
	URL    *url.URL
	Header Header
	Body   io.Reader
}

type ResponseWriter interface {
	Header() Header
	WriteHeader(status int)
	Write(body []byte) (int, error)
}
