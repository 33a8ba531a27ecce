package main

import (
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
)

// occupyPort listens on a free port until the script ends: "occupy VARIABLE" sets the variable
// to the port.
func occupyPort(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: occupy VARIABLE")
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	ts.Check(err)
	ts.Defer(func() { l.Close() })
	ts.Setenv(args[0], strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
}

// freePort finds a free port outside of the range for outgoing connections: "freeport VARIABLE"
// sets the variable to the port.
func freePort(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: freeport VARIABLE")
	}

	block, err := freeport.Allocate(freeport.Max) // further validators use the next ports
	ts.Check(err)
	ts.Defer(block.Release)

	_, port, err := net.SplitHostPort(block.Address(0))
	ts.Check(err)
	ts.Setenv(args[0], port)
}

// awaitInterval is the pause between attempts, each of which starts processes.
const awaitInterval = 100 * time.Millisecond

// awaitCommand repeats a command until it succeeds: "await posnet status".
func awaitCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: await COMMAND ARGUMENT...")
	}
	if slices.Contains(args, "call") && !slices.Contains(args, "--fail") {
		ts.Fatalf("posnet call succeeds with any response, so this would not wait: add --fail")
	}

	for end := time.Now().Add(await.Timeout); ; time.Sleep(awaitInterval) {
		err := ts.Exec(args[0], args[1:]...)
		if err == nil {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("%q still fails after %v: %v", args, await.Timeout, err)
		}
	}
}
