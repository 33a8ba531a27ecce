package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/posnet/posnet/node"
)

// ownNode is a changed cmd/node that costs no build. It has the version "own", and prints a line of its own. It
// panics when the file of the variable PANIC_FILE exists.
func ownNode() {
	var f node.Files
	flag.StringVar(&f.Genesis, "genesis", "", "")
	flag.StringVar(&f.Config, "config", "", "")
	flag.StringVar(&f.Keys, "keys", "", "")
	flag.Parse()
	fmt.Println("hello from process", os.Getpid())

	go func() {
		for range time.Tick(10 * time.Millisecond) {
			if os.Remove(os.Getenv("PANIC_FILE")) == nil {
				panic("homework")
			}
		}
	}()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	n, err := node.StartFromFiles(ctx, f, node.ProcessOptions{Version: "own", Log: os.Stderr})
	if err == nil {
		err = n.Wait(ctx)
	}
	stop()

	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}
