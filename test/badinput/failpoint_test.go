package badinput_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/posnet/posnet/internal/basics/failpoint"
)

// Released programs contain no failpoints.
func TestReleaseHasNoFailpoints(t *testing.T) {
	t.Parallel()
	program, err := nodeBinary()
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{failpoint.EnvVar, string(failpoint.SignWritten), string(failpoint.CommitStored)} {
		if bytes.Contains(data, []byte(text)) {
			t.Errorf("the program contains %q", text)
		}
	}
}
