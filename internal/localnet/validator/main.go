// Package validator runs a validator of a local network in a child process, which is the
// running program again, or another build of cmd/node. It also checks the paths of such builds, and suspends processes.
//
// In the first case, the parent process holds the write end of the child's standard input.
// Each byte is a request, such as for a graceful shutdown. At the end of the file, the parent is gone, even after
// SIGKILL, and the child exits.
package validator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node"
)

// childArgument is the first argument of a child process. The second one is its directory.
const childArgument = "validator"

// disposableFlag can follow the directory. See Runner.
const disposableFlag = "--disposable"

// The requests of the parent.
const (
	stopRequest   = '\n'
	parkRequest   = 'p' // close the node, write parkedReply, and wait
	resumeRequest = 'r' // start a node again
)

// parkedReply is a control character, which no line of a log contains.
const parkedReply = '\x06'

// Exit codes of a child process.
const (
	exitFailed    = 1
	exitNotReady  = 3 // the node could not be started
	exitOrphaned  = 4 // the parent process is gone
	exitPortTaken = 5 // like exitNotReady, because one of its ports is in use
)

var hasMain atomic.Bool

// CheckMain returns an error unless the program has called Main. Its child processes would otherwise run its own
// main function or its tests, and start further networks.
func CheckMain() error {
	if hasMain.Load() {
		return nil
	}
	return errors.New("validators are child processes of this program: call validator.Main first in main or TestMain, " +
		"or use package posnettest")
}

// Main runs a validator and exits if this is a child process. Call it first in main. version is
// the version of the program.
func Main(version string) {
	hasMain.Store(true)

	isDisposable := len(os.Args) == 4 && os.Args[3] == disposableFlag
	if (len(os.Args) == 3 || isDisposable) && os.Args[1] == childArgument {
		os.Exit(run(os.Args[2], version, isDisposable, os.Stdin, os.Stderr))
	}
}

func run(dir, version string, isDisposable bool, stdin io.Reader, stderr io.Writer) int {
	// A terminal sends Ctrl-C to all processes. Only the parent handles it.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGHUP)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	host := nodeHost{dir: dir, version: version, isDisposable: isDisposable, stderr: stderr, requests: make(chan byte, 1)}
	go watchParent(stdin, func(request byte) {
		switch {
		case request != resumeRequest && !host.hasNode.Load():
			os.Exit(0) // a start can take long, and can be interrupted
		case request == parkRequest || request == resumeRequest:
			host.requests <- request
		default:
			stop()
		}
	})

	for {
		if code, err := host.runNode(ctx); err != nil {
			fmt.Fprintln(stderr, "Error:", err)
			return code
		}
		if ctx.Err() != nil || !host.park(ctx) {
			return 0
		}
	}
}

// nodeHost runs one node after the other in a child process.
type nodeHost struct {
	dir, version string
	isDisposable bool
	stderr       io.Writer

	requests chan byte // to park and to resume, which alternate
	hasNode  atomic.Bool
}

// runNode returns when ctx ends, after a request to park, or with an error and its exit code.
func (h *nodeHost) runNode(ctx context.Context) (exitCode int, err error) {
	options := node.ProcessOptions{Version: h.version, Log: h.stderr, IsDisposable: h.isDisposable}
	n, err := node.StartFromFiles(ctx, node.Files(state.NodeFiles(h.dir)), options)
	h.hasNode.Store(true)

	if oserror.IsAddressInUse(err) {
		return exitPortTaken, err
	}
	if err != nil {
		return exitNotReady, err
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		<-h.requests
		cancel()
	}()

	return exitFailed, n.Wait(ctx)
}

// park reports whether the parent wants another node.
func (h *nodeHost) park(ctx context.Context) bool {
	h.hasNode.Store(false)
	_, _ = h.stderr.Write([]byte{parkedReply}) // without it, the parent kills this process

	select {
	case <-h.requests:
		return true
	case <-ctx.Done():
		return false
	}
}

// watchParent passes on the requests of the parent, and exits when the parent is gone.
func watchParent(stdin io.Reader, handle func(request byte)) {
	request := make([]byte, 1)
	for {
		n, err := stdin.Read(request)
		if n > 0 {
			handle(request[0])
		}
		if err != nil {
			os.Exit(exitOrphaned)
		}
	}
}
