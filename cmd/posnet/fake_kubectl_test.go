package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// recordedKubectl stands for kubectl in scripts. It prints the file kubectl/COMMAND, whose name
// consists of the arguments without flags, such as "get posnetworks.posnet.dev". port-forward leads
// to the port $API and breaks when the file "break" exists. It fails for the target $UNREACHABLE.
// All commands are listed in kubectl.log, with their standard input.
func recordedKubectl() {
	work := os.Getenv("WORK")
	log, err := os.OpenFile(filepath.Join(work, "kubectl.log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = fmt.Fprintln(log, strings.Join(os.Args[1:], " "))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if slices.Contains(os.Args, "--filename=-") {
		if _, err := io.Copy(log, os.Stdin); err != nil {
			os.Exit(1)
		}
		fmt.Fprintln(log)
	}
	checkFieldManager(os.Args[1:])

	var words []string
	for _, arg := range os.Args[1:] {
		if !strings.HasPrefix(arg, "-") {
			words = append(words, arg)
		}
	}
	if words[0] == "port-forward" {
		if words[1] == os.Getenv("UNREACHABLE") {
			fmt.Fprintln(os.Stderr, "error: error upgrading connection: error dialing backend")
			os.Exit(1)
		}
		local, _, _ := strings.Cut(words[2], ":")
		port := os.Getenv("API")
		if words[1] == os.Getenv("SECOND_NODE") { // it listens on the next port
			first, _ := strconv.Atoi(port)
			port = strconv.Itoa(first + 1)
		}
		forwardPort(local, port, filepath.Join(work, "break"))
	}
	content, err := os.ReadFile(filepath.Join(work, "kubectl", strings.Join(words, " ")))
	if err != nil && slices.Equal(words, []string{"config", "view"}) {
		content, err = []byte("{}"), nil // no context, unless the script has one
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, `E1221 05:12:54.658729   24027 memcache.go:265] "Unhandled Error" err="connection refused"`)
		fmt.Fprintf(os.Stderr, "Error from server (NotFound): %q not found\n", words)
		os.Exit(1)
	}
	os.Stdout.Write(content)
}

// checkFieldManager refuses a write under a name that begins with kubectl, as all defaults do. Flux would revert it.
func checkFieldManager(args []string) {
	withoutManager := []string{"config", "delete", "describe", "get", "logs", "port-forward", "version"}
	isOwn := func(arg string) bool {
		name, isManager := strings.CutPrefix(arg, "--field-manager=")
		return isManager && !strings.HasPrefix(name, "kubectl")
	}

	if !slices.Contains(withoutManager, args[0]) && !slices.ContainsFunc(args, isOwn) {
		fmt.Fprintf(os.Stderr, "error: kubectl %s writes with a field manager of kubectl\n", args[0])
		os.Exit(1)
	}
}

func forwardPort(local, target, breakFile string) {
	l, err := net.Listen("tcp", "127.0.0.1:"+local)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error: unable to listen on any of the requested ports:", err)
		os.Exit(1)
	}
	go func() {
		for ; ; time.Sleep(10 * time.Millisecond) {
			if os.Remove(breakFile) == nil {
				fmt.Fprintln(os.Stderr, "error: lost connection to pod")
				os.Exit(1)
			}
		}
	}()
	fmt.Printf("Forwarding from 127.0.0.1:%s -> 9000\n", local)
	for {
		from, err := l.Accept()
		if err != nil {
			os.Exit(1)
		}
		to, err := net.Dial("tcp", "127.0.0.1:"+target)
		if err != nil {
			from.Close()
			continue
		}
		go func() { _, _ = io.Copy(to, from); to.Close() }()
		go func() { _, _ = io.Copy(from, to); from.Close() }()
	}
}
