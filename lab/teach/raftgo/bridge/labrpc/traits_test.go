package labrpc

import (
	"os"
	"testing"
)

func TestANewNodeReusesTheTraitsOfItsProgram(t *testing.T) {
	withState(t, nil, Traits{Append: position{-1, -1}})
	if Recall(t.TempDir()) {
		t.Fatal("there are traits before any were saved")
	}
	shareTraits()
	defer os.Remove(sharedTraitsPath())
	traits = Traits{}
	if !Recall(t.TempDir()) || traits.Append.Index != -1 {
		t.Errorf("got %+v", traits)
	}
}
