package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/localnet/state"
)

// Each handler fails with a description of its call.
func TestCommandsReachTheirHandlers(t *testing.T) {
	dir := t.TempDir()
	serve(t, openDir(t, dir), Handlers{
		Stop:  func(name string) error { return errors.New("stop " + name) },
		Start: func(name string) error { return errors.New("start " + name) },
		Reset: func(file string) error { return errors.New("reset " + file) },
		Set: func(_ context.Context, s Settings, _ func(SetProgress)) error {
			return fmt.Errorf("set with reset %v", s.Reset)
		},
	})
	n, err := Find(t.Context(), dir, "")
	if err != nil {
		t.Fatal(err)
	}

	for want, err := range map[string]error{
		"stop a":               n.Stop(t.Context(), "a"),
		"start b":              n.Start(t.Context(), "b"),
		"reset a & b.yaml":     n.Reset(t.Context(), "a & b.yaml"),
		"set with reset false": n.Set(t.Context(), Settings{}, nil),
		"set with reset true":  n.Set(t.Context(), Settings{Reset: true}, nil),
	} {
		if err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}

	if _, err := Find(t.Context(), dir, "beta"); !errors.As(err, new(NotRunningError)) {
		t.Errorf("another network: got %v", err)
	}
}

func TestStopDeletesOnlyItsOwnEndpoint(t *testing.T) {
	for _, isReplaced := range []bool{false, true} {
		d := openDir(t, t.TempDir())
		stop, err := Serve(t.Context(), d, Handlers{})
		if err == nil && isReplaced {
			err = errors.Join(os.Rename(d.Path(), d.Path()+".old"), os.CopyFS(d.Path(), os.DirFS(d.Path()+".old")))
		}
		if err != nil {
			t.Fatal(err)
		}

		stop()
		if got := isRegular(filepath.Join(d.Path(), state.ControlFile)); got != isReplaced {
			t.Errorf("the directory is replaced: %v; it has an endpoint: %v", isReplaced, got)
		}
	}
}

func TestDownWaitsForTheLock(t *testing.T) {
	dir := t.TempDir()
	d, err := state.Open(dir, "alpha")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	serve(t, d, Handlers{Down: cancel})
	if err := Down(ctx, dir, "alpha"); !errors.Is(err, context.Canceled) {
		t.Errorf("while the directory is locked: got %v", err)
	}

	d.Close()
	if err := Down(t.Context(), dir, "alpha"); err != nil {
		t.Errorf("after that: got %v", err)
	}
}
