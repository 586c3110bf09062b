package raft

import (
	"testing"

	tester "6.5840/tester1"
)

func TestStarts3A(t *testing.T) { tester.Start("raft1d") }

func TestFails3B(t *testing.T) { t.Fatal("apply error in", tester.Start("raft1d")) }
