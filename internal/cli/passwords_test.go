package cli

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// passwordPart occurs in each part of the passwords, so that the test also finds one that was cut or escaped.
const passwordPart = "hunter"

// endlessCommandTime ends commands such as watch. One that it ends too early prints less, which fails no test.
const endlessCommandTime = 100 * time.Millisecond

// Each command receives a URL with a password as each argument, in each flag and in each variable.
func TestNoCommandPrintsPassword(t *testing.T) {
	suitetest.Long(t)

	node := startNetwork(t, "pool.size >= 1").Nodes[0].Addresses().API
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer gateway.Close()

	dir := isolate(t) // with POSNET_DIR, no command falls back on the default port
	t.Setenv("POSNET_URL", node)
	must(t, os.WriteFile(filepath.Join(dir, "kubectl"), []byte("#!/bin/sh\necho \"error: $*\" >&2\nexit 1\n"), 0o700))

	host := gateway.Listener.Addr().String()
	for _, c := range []struct{ url, output string }{
		{url: "http://user:Hunter2@" + host},
		{url: "user:hunter\"hunter,hunter\x7fhunter/" + strings.Repeat("hunter", 50) + "@" + host, output: "json"},
	} {
		for _, newProgram := range []func(string) *cobra.Command{newRoot, newPluginRoot} {
			root := newProgram("v1")
			root.InitDefaultHelpCmd()
			root.InitDefaultCompletionCmd()

			walk(root, nil, func(cmd *cobra.Command, path []string) {
				if c.output != "" && cmd.Flag("output") != nil {
					path = append(path, "--output="+c.output)
				}
				line := commandLine{cmd: cmd, path: path, node: node}

				for _, args := range line.withValue(c.url) {
					checkNoPassword(t, newProgram("v1"), args)
				}
				for _, name := range []string{"POSNET_URL", "POSNET_URLS", "POSNET_DIR", "POSNET_IMAGE", "POSNET_UP"} {
					before := os.Getenv(name)
					t.Setenv(name, c.url)
					checkNoPassword(t, newProgram("v1"), line.valid())
					t.Setenv(name, before)
				}
			})
		}
	}
}

func checkNoPassword(t *testing.T, root *cobra.Command, args []string) {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), endlessCommandTime)
	defer cancel()

	var out sharedText
	root.SetIn(strings.NewReader(""))
	root.SetOut(&out)
	root.SetErr(&out)
	if slices.Contains(args, "snapshot") { // its output is a file, which has the name that the user chose
		root.SetOut(io.Discard)
	}
	runProgram(ctx, root, args)

	for line := range strings.Lines(out.String()) {
		if strings.Contains(strings.ToLower(line), passwordPart) {
			t.Errorf("%s %.60q prints %.200q", root.Name(), args, line)
			return
		}
	}
}

// sharedText collects the output of several goroutines.
type sharedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *sharedText) Write(data []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.text.Write(data)
}

func (s *sharedText) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.text.String()
}

// commandLine builds arguments that pass the first checks of a command, so that one odd value gets far.
type commandLine struct {
	cmd  *cobra.Command
	path []string
	node string // takes the place of each default address
}

// valid returns the arguments of a plain use.
func (c commandLine) valid() []string {
	return slices.Concat(c.path, c.flags(), c.positionals())
}

// withValue returns a list of arguments for each place that can hold a value.
func (c commandLine) withValue(value string) (lists [][]string) {
	positionals := c.positionals()
	for i := range len(positionals) + 1 { // the last one is optional, or one too many
		changed := slices.Replace(slices.Clone(positionals), i, min(i+1, len(positionals)), value)
		lists = append(lists, slices.Concat(c.path, c.flags(), changed))
	}
	lists = append(lists, append(c.valid(), "--", value), append(c.valid(), "--"+value))

	add := func(f *pflag.Flag) {
		if f.Value.Type() != "bool" || f.Name == "version" { // all switches have the same error
			lists = append(lists, append(c.valid(), "--"+f.Name+"="+value))
		}
	}
	c.cmd.LocalFlags().VisitAll(add)
	c.cmd.InheritedFlags().VisitAll(add)

	return lists
}

// flags returns those that the usage of the command requires.
func (c commandLine) flags() (flags []string) {
	for _, name := range []string{"from", "to", "validator"} {
		if strings.Contains(c.cmd.Use, "--"+name+" ") {
			flags = append(flags, "--"+name+"=dev0")
		}
	}

	return flags
}

// positionals returns the arguments that the usage of the command requires, and the address of a server.
func (c commandLine) positionals() (args []string) {
	examples := map[string]string{
		"URL": c.node, "[URL]": c.node, "ACCOUNT": "dev0", "AMOUNT": "1", "AMOUNT|all": "1", "DURATION": "1s",
		"REQUEST...": "status", "SETTINGS...": "paused: false",
	}

	words := strings.Fields(c.cmd.Use)
	for i := 1; i < len(words); i++ {
		example, isKnown := examples[words[i]]
		usage := strings.Join(words[:i+1], " ")
		isOptional := strings.Count(usage, "[") > strings.Count(usage, "]") || strings.HasSuffix(usage, "]")

		switch {
		case strings.HasPrefix(words[i], "-"):
			i++ // the value of the flag
		case isKnown:
			args = append(args, example)
		case !isOptional:
			args = append(args, "alice")
		}
	}

	return args
}
