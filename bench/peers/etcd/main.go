// Command etcd validates recorded requests as the robustness tests of etcd do: with Porcupine and etcd's own model.
package main

import (
	"encoding/json"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"raft-lab/bench/peers/porcupine/peer"
)

func main() {
	peer.Main(func(_ string, file *os.File) (porcupine.Model, []porcupine.Operation) {
		history := read(file)
		return model.NonDeterministicModel(model.ModelKeys(history)), history
	})
}

// read loads the history, and treats errors as etcd's tests do. A read that got an error is dropped. Any
// other request that got an error may take effect at any time after its call.
func read(file *os.File) []porcupine.Operation {
	history := []porcupine.Operation{}
	for decoder := json.NewDecoder(file); decoder.More(); {
		var recorded struct {
			ClientID int
			Input    model.EtcdRequest
			Call     int64
			Output   model.MaybeEtcdResponse
			Return   int64
		}
		peer.Check(decoder.Decode(&recorded))
		if recorded.Output.Error != "" {
			if recorded.Input.IsRead() {
				continue
			}
			recorded.Return = math.MaxInt64
		}
		history = append(history, porcupine.Operation{
			ClientId: recorded.ClientID, Input: recorded.Input, Call: recorded.Call, Output: recorded.Output, Return: recorded.Return,
		})
	}
	return history
}
