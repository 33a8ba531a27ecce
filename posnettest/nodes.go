package posnettest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// nodes is the part of a network that belongs to no test.
type nodes struct {
	timeout time.Duration // of waits

	posnet  commandLine
	process *process // nil if the tests have attached to the network
	dataDir string   // known only if canRevert

	attachment *attachment // nil unless a surrounding posnet up knows of this process

	mu          sync.Mutex
	urls, names []string
}

func startNodes(with []Option, log reporter) (*nodes, error) {
	o, err := newOptions(with)
	if err != nil {
		return nil, err
	}

	n := &nodes{
		posnet:  commandLine{program: o.program, reported: new(sync.Map)},
		timeout: o.timeout,
	}
	if o.attach && os.Getenv("POSNET_URLS") != "" {
		err = n.attach(log)
	} else {
		err = n.start(o, log)
	}

	if err != nil {
		return nil, errors.Join(err, n.stop(log), n.remove())
	}
	return n, nil
}

func (n *nodes) attach(log reporter) error {
	n.urls = readList("POSNET_URLS")
	n.names = readList("POSNET_VALIDATORS")
	if len(n.urls) == 0 {
		return errors.New("POSNET_URLS has no address: list the nodes, or unset it")
	}

	// The address selects the network of mine. posnet test passes the node that its faults disturb least.
	n.posnet.url = n.urls[max(0, slices.Index(n.urls, os.Getenv("POSNET_URL")))]

	info, host, isFound := findSurroundingUp(n.urls)
	if !isFound {
		return nil
	}

	n.posnet.host = host
	n.dataDir = info.Dir
	n.attachment, _ = host.attach(log, false)
	_ = n.refresh() // an earlier process may have changed them; a container may not reach posnet up, and needs no commands
	return nil
}

// addresses returns the URLs and the names of the nodes.
func (n *nodes) addresses() (urls, names []string) {
	n.mu.Lock()
	defer n.mu.Unlock()

	return slices.Clone(n.urls), slices.Clone(n.names)
}

// refresh reads the addresses again, after a command that can add or remove nodes.
func (n *nodes) refresh() error {
	if !n.posnet.host.Address.IsValid() {
		return nil
	}

	info, err := n.posnet.host.info()
	if err != nil || len(info.Nodes) == 0 { // the nodes of a hibernated network come back
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	n.urls = info.urls()
	n.names = info.names()
	return nil
}

func readList(variable string) []string {
	return strings.FieldsFunc(os.Getenv(variable), func(r rune) bool { return r == ',' })
}

func (n *nodes) start(o options, log reporter) error {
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
	n.posnet.program = program
	n.posnet.dir = dir

	files, err := o.manifestFiles(n.posnet, log)
	if err != nil {
		return err
	}
	if n.process, err = startProcess(n.posnet, files, o.seed); err != nil {
		return err
	}

	info := n.process.info
	n.dataDir = info.Dir
	n.urls = info.urls()
	n.names = info.names()

	n.posnet.host, err = findHost(info)
	return err
}

func (n *nodes) checkAllowed(command string) error {
	if n.process != nil || n.posnet.host.runs(command) {
		return nil
	}

	advice := "put faults into the PosTest, or remove the option Attach"
	if slices.Contains([]string{"checkpoint", "revert", "set"}, command) {
		advice = `run the tests with "posnet up -- COMMAND", check CanRevert, or remove the option Attach`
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

	out, err := n.posnet.run(context.Background(), t, "logs", "--tail", maxLogLines)
	logs := strings.TrimSpace(out.stdout)
	if err != nil {
		logs = err.Error()
	}
	t.Logf("the last lines of the network's logs:\n%s", logs)
}

// stop ends the network or detaches from it. It logs the warnings of posnet up that no other command has repeated.
func (n *nodes) stop(log reporter) error {
	if n.attachment != nil {
		return n.attachment.detach(log, false)
	}
	if n.process == nil {
		return nil
	}
	if err := n.process.stop(); err != nil {
		return err
	}

	for _, warning := range findWarnings(n.process.stderr.String()) {
		if _, isReported := n.posnet.reported.LoadOrStore(warning, true); !isReported {
			log.Logf("posnettest: %s", warning)
		}
	}
	return nil
}

// remove deletes the temporary directory. An attached network has none.
func (n *nodes) remove() error { return os.RemoveAll(n.posnet.dir) }
