// Package kvtest replaces the course's package of that name, of which a service needs only this type.
package kvtest

import "bridge/rpc"

type IKVClerk interface {
	Get(key string) (value string, version rpc.Tversion, err rpc.Err)
	Put(key, value string, version rpc.Tversion) rpc.Err
}
