// Package rpc replaces the course's package of that name if the student's folder does not include it.
package rpc

type (
	Err      string
	Tversion uint64

	GetArgs  struct{ Key string }
	GetReply struct {
		Value   string
		Version Tversion
		Err     Err
	}
	PutArgs struct {
		Key, Value string
		Version    Tversion
	}
	PutReply struct{ Err Err }
)

const (
	OK             = "OK"
	ErrMaybe       = "ErrMaybe"
	ErrNoKey       = "ErrNoKey"
	ErrVersion     = "ErrVersion"
	ErrWrongGroup  = "ErrWrongGroup"
	ErrWrongLeader = "ErrWrongLeader"
)
