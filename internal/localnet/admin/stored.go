package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// downTimeout limits the wait for a network to stop. Its validators are killed after three seconds,
	// and its command after ten.
	downTimeout  = 30 * time.Second
	downInterval = 10 * time.Millisecond
)

// Stored returns the sorted names of the networks in dir, running or not.
func Stored(dir string) []string { return dirsWith(dir, state.MarkerFile, state.GenesisFile) }

// Started is like Stored, without the directories that a failed start has left.
func Started(dir string) []string { return dirsWith(dir, state.StartFile, state.GenesisFile) }

// NameOf returns the name of the network in dir that has an id.
func NameOf(dir string, id types.Hash) (name string, isFound bool) {
	for _, name := range dirsWith(dir, state.GenesisFile) {
		if g, err := genesis.Load(filepath.Join(dir, name, state.GenesisFile)); err == nil && g.Network() == id {
			return name, true
		}
	}
	return "", false
}

// HasChain reports whether a network in dir has a genesis.
func HasChain(dir, name string) bool { return isRegular(filepath.Join(dir, name, state.GenesisFile)) }

// LastURLs returns the addresses for this host at which the nodes of a network in dir last ran.
func LastURLs(dir, name string) (urls []string) {
	path := filepath.Join(dir, name)

	for _, node := range dirsWith(path, state.NodeConfigFile) {
		file, err := config.Open(filepath.Join(path, node, state.NodeConfigFile))
		if err != nil {
			continue
		}

		host, port, _ := net.SplitHostPort(file.Config().Listen.API) // Open has checked it
		if net.ParseIP(host).IsUnspecified() {
			host = "127.0.0.1"
		}
		urls = append(urls, "ws://"+net.JoinHostPort(host, port)+"/ws")
	}

	return urls
}

// NodesWithLogs returns the sorted names of the nodes that have a log in the directory of a network.
func NodesWithLogs(path string) []string { return dirsWith(path, state.NodeLogFile) }

// dirsWith returns the subdirectories that have a valid name and one of the files.
func dirsWith(dir string, files ...string) []string {
	entries, _ := os.ReadDir(dir) // callers report that nothing was found

	var names []string
	for _, e := range entries {
		for _, file := range files {
			if types.CheckName(e.Name()) == nil && isRegular(filepath.Join(dir, e.Name(), file)) {
				names = append(names, e.Name())
				break
			}
		}
	}

	return names
}

func isRegular(path string) bool {
	info, err := os.Lstat(path)

	return err == nil && info.Mode().IsRegular()
}

// IsLocked reports whether a process uses a network. That includes a process that is starting, stopping
// or suspended, and does not respond.
func IsLocked(dir, name string) (bool, error) {
	path := filepath.Join(dir, name, state.LockFile)
	if !isRegular(path) {
		return false, nil
	}

	// Locks are per path and process. Under another path, the process of the network would release its own lock here.
	path, err := filepath.Abs(path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return false, fmt.Errorf("cannot find out whether network %s runs: %w", name, err)
	}

	lock, err := store.Lock(vfs.Default, path)
	if errors.Is(err, store.ErrLocked) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot find out whether network %s runs: %w", name, err)
	}

	return false, lock.Close()
}

// Down stops a network, and returns when its directory is unlocked. By then its validators have exited.
func Down(ctx context.Context, dir, name string) error {
	n := &Network{Info: Info{Name: name, Dir: filepath.Join(dir, name)}}
	requested := false

	err := wait.PollUntilContextTimeout(ctx, downInterval, downTimeout, true, func(ctx context.Context) (bool, error) {
		if !requested && n.readEndpoint() && n.Refresh(ctx) == nil {
			err := n.change(ctx, "/down")
			if errors.Is(err, errUnsupported) {
				return false, err
			}
			requested = err == nil // otherwise it may be stopping already
		}

		locked, err := IsLocked(dir, name)

		return !locked, err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("network %s has not stopped within %v: end its process posnet up", name, downTimeout)
	}

	return err
}
