package posnettest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// nodes is the part of a network that belongs to no test.
type nodes struct {
	urls, names []string
	timeout     time.Duration

	posnet  commandLine
	process *process // nil if the tests have attached to the network
	dataDir string   // known only if canRevert
}

func startNodes(with []Option) (*nodes, error) {
	o, err := newOptions(with)
	if err != nil {
		return nil, err
	}

	n := &nodes{posnet: commandLine{program: o.program}, timeout: o.timeout}
	if o.attach && os.Getenv("POSNET_URLS") != "" {
		n.attach()
	} else if err := n.start(o); err != nil {
		return nil, errors.Join(err, n.stop(), n.remove())
	}
	return n, nil
}

func (n *nodes) attach() {
	n.urls = readList("POSNET_URLS")
	n.names = readList("POSNET_VALIDATORS")

	if info, host, isFound := findSurroundingUp(n.urls); isFound {
		n.posnet.host = host
		n.dataDir = info.Dir
	}
}

func readList(variable string) []string {
	return strings.FieldsFunc(os.Getenv(variable), func(r rune) bool { return r == ',' })
}

func (n *nodes) start(o options) error {
	program, err := findProgram(o.program)
	if err != nil {
		return err
	}

	// The directory of TempDir has a parent, which would stay if the test is killed.
	dir, err := os.MkdirTemp("", "posnet-")
	if err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	n.posnet = commandLine{program: program, dir: dir}

	files, err := o.manifestFiles(n.posnet)
	if err != nil {
		return err
	}
	if n.process, err = startProcess(n.posnet, files); err != nil {
		return err
	}

	info := n.process.info
	n.dataDir = info.Dir
	n.urls = info.urls()
	for _, node := range info.Nodes {
		n.names = append(n.names, node.Name)
	}

	n.posnet.host, err = findHost(info)
	return err
}

func (n *nodes) checkAllowed(command string) error {
	if n.process != nil || n.posnet.host.runs(command) {
		return nil
	}

	advice := "put faults into the PosTest, or remove the option Attach"
	if slices.Contains([]string{"checkpoint", "revert", "set"}, command) {
		advice = "posnet test forbids it, and posnet up is too old before 0.6.0: check CanRevert, or remove the option Attach"
	}
	return fmt.Errorf("cannot run posnet %s, because the test has attached to the network of POSNET_URLS: %s", command, advice)
}

func (n *nodes) canRevert() bool { return n.checkAllowed("revert") == nil }

// checkpoints returns their names. It reads the directory, because a command would wait behind those that a revert must end.
func (n *nodes) checkpoints() (names []string) {
	entries, _ := os.ReadDir(filepath.Join(n.dataDir, "checkpoints.d")) // it is missing until the first one is saved
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func (n *nodes) hasCheckpoint(name string) bool {
	return n.canRevert() && slices.Contains(n.checkpoints(), name)
}

// logFailure prints the logs if a test has failed.
func (n *nodes) logFailure(t testing.TB) {
	if n.process == nil || !t.Failed() {
		return
	}

	logs, err := n.posnet.run(context.Background(), "logs", "--tail", maxLogLines)
	if err != nil {
		logs = err.Error()
	}
	t.Logf("the last lines of the network's logs:\n%s", logs)
}

func (n *nodes) stop() error {
	if n.process == nil {
		return nil
	}
	return n.process.stop()
}

// remove deletes the temporary directory. An attached network has none.
func (n *nodes) remove() error { return os.RemoveAll(n.posnet.dir) }
