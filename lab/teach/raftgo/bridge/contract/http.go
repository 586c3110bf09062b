//go:build !wasip1
// +build !wasip1

package contract

import "net/http"

type (
	Request        = http.Request
	ResponseWriter = http.ResponseWriter
)
