package manifest

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReload(t *testing.T) {
	path := filepath.Join(t.TempDir(), "network.yaml")
	const start = "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha}, spec: {validators: [{name: a, stake: "
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(start + "1}]}}")
	f, network, err := Open(path)
	if err != nil || network.Spec.Validators[0].Stake != 1 {
		t.Fatalf("Open returns %+v, %v", network, err)
	}
	// expect calls Reload. want is the stake, "" for no change, or a part of the error.
	expect := func(want string) error {
		t.Helper()
		network, err := f.Reload()
		got := ""
		if err != nil {
			got = err.Error()
		} else if network != nil {
			got = strings.Repeat("I", int(network.Spec.Validators[0].Stake))
		}
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Fatalf("Reload returns %q, want %q", got, want)
		}
		return err
	}
	expect("")
	write(start + "2}]}}")
	expect("") // it may be incomplete
	expect("II")
	expect("")

	write(start)
	expect("")
	expect(path)
	expect("") // the error is reported once
	write(start + "3}]}}")
	expect("")
	write(start + "4}]}}")
	expect("") // it has changed again
	expect("IIII")

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	expect("")
	if err := expect(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("error %v, want %v", err, fs.ErrNotExist)
	}
	expect("")
	write(start + "4}]}}")
	expect("")
	expect("IIII")
}
