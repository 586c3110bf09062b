package main

import (
	"testing"

	"bridge/contract"
)

func text(value string) *string { return &value }

func TestRegisters(t *testing.T) {
	r := contract.NewRegisters()
	for i, step := range []struct {
		command  contract.Command
		expected string
	}{
		{contract.Command{Do: "get", Key: "x"}, `{"value":null}`},
		{contract.Command{Do: "cas", Key: "x", To: text("a")}, `{"swapped":true}`},
		{contract.Command{Do: "cas", Key: "x", From: text("b"), To: text("c")}, `{"swapped":false,"value":"a"}`},
		{contract.Command{Do: "put", Key: "x", To: text("b"), Client: "c1", Number: 5}, `{}`},
		{contract.Command{Do: "cas", Key: "x", From: text("b"), To: text("c"), Client: "c1", Number: 6}, `{"swapped":true}`},
		{contract.Command{Do: "cas", Key: "x", From: text("b"), To: text("c"), Client: "c1", Number: 6}, `{"swapped":true}`}, // duplicate
		{contract.Command{Do: "put", Key: "x", To: text("d"), Client: "c1", Number: 5}, ``},                                  // superseded by request 6
		{contract.Command{Do: "get", Key: "x"}, `{"value":"c"}`},
	} {
		if _, response := r.Apply(i+1, string(contract.TextOf(step.command))); string(response) != step.expected {
			t.Errorf("step %d: got %s, expected %s", i+1, response, step.expected)
		}
	}
	restored := newService("n1", 0)
	restored.restore(pack(r))
	if restored.registers.Hash != r.Hash || restored.registers.Values["x"] != "c" || restored.registers.Recent["c1"].Number != 6 {
		t.Errorf("the restored registers are %+v", restored.registers)
	}
}
