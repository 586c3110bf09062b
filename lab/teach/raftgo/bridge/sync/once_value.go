//go:build go1.21
// +build go1.21

// The constraint above allows generics in this file, whichever version of Go the student's go.mod names.

package sync

import standard "sync"

func OnceValue[T any](f func() T) func() T { return standard.OnceValue(f) }

func OnceValues[A, B any](f func() (A, B)) func() (A, B) { return standard.OnceValues(f) }
