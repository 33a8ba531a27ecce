package local

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"sync/atomic"
	"syscall"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet"
)

// runTethered runs the network of another program, until that closes the standard input or ends.
func (f *upFlags) runTethered(ctx context.Context, o localnet.RunOptions, out io.Writer) error {
	// A warning to an owner that is gone must not end this process before it has stopped the network.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var isAbandoned atomic.Bool
	go func() {
		size, _ := io.Copy(io.Discard, os.Stdin) // an error ends the input, too
		isAbandoned.Store(size == 0)
		cancel()
	}()

	o.IsDisposable = isInDisposableDir(o.Dir)
	usage.OmitFlagCompletion()
	o.RunCommand = runHosted
	o.Use = func(ctx context.Context, _ string) error {
		n, err := findUsable(ctx, o.Dir)
		if err != nil {
			return err
		}

		n.Commands = hostedCommandNames()
		if err := f.output.PrintLine(out, UpResult{Running: &n.Info}); err != nil {
			return err
		}
		<-ctx.Done()

		return nil
	}
	_, err := localnet.Up(ctx, o)

	if isAbandoned.Load() {
		return errors.Join(err, removeDisposableDir())
	}
	return err
}

// removeDisposableDir cleans up for an owner that was killed. The owner asks for that with a variable.
func removeDisposableDir() error {
	if dir, exists := disposableDir(); exists {
		return os.RemoveAll(dir)
	}
	return nil
}

func disposableDir() (dir string, exists bool) {
	dir = os.Getenv("POSNET_DISPOSABLE_DIR")
	named, _ := os.Stat(dir) // nil is the same as no other file
	working, _ := os.Stat(".")

	return dir, isDisposable(dir, named, working)
}

// isInDisposableDir reports whether the networks of a directory are deleted with their test.
func isInDisposableDir(dir string) bool {
	_, exists := disposableDir()

	return exists && filepath.IsLocal(dir)
}
