package releasetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/await"
	"github.com/posnet/posnet/test/freeport"
)

const networkDir = ".posnet/stored"

// fixture is an unpacked fixture, and the working directory of commands.
type fixture struct {
	*testing.T
	release string
	dir     string
	program string // posnet of this tree
	genesis *genesis.Genesis

	// As the release reported them.
	status   message.Status
	blocks   message.Blocks
	balances []message.Balance
}

func forEachRelease(t *testing.T, test func(f *fixture)) {
	entries, err := archives.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}

	for _, entry := range entries {
		release := strings.TrimSuffix(entry.Name(), ".tar.gz")

		t.Run(release, func(t *testing.T) {
			t.Parallel()

			f := &fixture{T: t, release: release, dir: Unpack(t, release)}
			f.must(json.Unmarshal(f.read("reported/status.json"), &f.status))
			f.must(json.Unmarshal(f.read("reported/blocks.json"), &f.blocks))
			f.must(json.Unmarshal(f.read("reported/balances.json"), &f.balances))

			var err error
			f.genesis, err = genesis.Load(f.path(networkDir, "genesis.json"))
			f.must(err)

			test(f)
		})
	}
}

func (f *fixture) must(err error) {
	f.Helper()

	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) path(names ...string) string { return filepath.Join(f.dir, filepath.Join(names...)) }

func (f *fixture) read(name string) []byte {
	f.Helper()

	data, err := os.ReadFile(f.path(name))
	f.must(err)

	return data
}

func (f *fixture) keys(validator string) config.Keys {
	keys, err := config.LoadKeys(f.path(networkDir, validator, "keys.json"))
	f.must(err)

	return keys
}

// hashFiles returns the hash of each file of the network.
func (f *fixture) hashFiles() map[string]types.Hash {
	hashes := map[string]types.Hash{}

	f.must(fs.WalkDir(os.DirFS(f.dir), networkDir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			hashes[name] = types.SumHash(f.read(name))
		}
		return err
	}))

	return hashes
}

func (f *fixture) command(args ...string) *exec.Cmd {
	cmd := exec.Command(f.program, args...)
	cmd.Dir = f.dir
	cmd.Env = append(os.Environ(), "XDG_CONFIG_HOME="+f.path("config"), "HOME="+f.dir)

	return cmd
}

// posnet runs a command that must succeed, and returns its standard output.
func (f *fixture) posnet(args ...string) []byte {
	f.Helper()

	var stderr bytes.Buffer
	cmd := f.command(args...)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		f.Fatalf("posnet %v: %v\n%s%s", args, err, out, &stderr)
	}

	return out
}

func (f *fixture) ports(n int) *freeport.Block {
	ports, err := freeport.Allocate(n)
	f.must(err)
	f.Cleanup(ports.Release)

	return ports
}

// up runs a network of up to three validators, and returns their API ports.
func (f *fixture) up(args ...string) (api *freeport.Block, stop func()) {
	api = f.ports(3)
	_, port, err := net.SplitHostPort(api.Address(0))
	f.must(err)

	var out bytes.Buffer
	cmd := f.command("up", "--api-port", port, "--p2p-port", "0", "--console-port", "0", "--metrics-port", "0")
	cmd.Args = append(cmd.Args, args...)
	cmd.Stdout = &out
	cmd.Stderr = &out
	f.must(cmd.Start())

	stop = sync.OnceFunc(func() {
		cmd.Process.Signal(os.Interrupt)
		if err := cmd.Wait(); err != nil || f.Failed() {
			f.Errorf("posnet up: %v\n%s", err, &out)
		}
	})
	f.Cleanup(stop)

	return api, stop
}

// dial connects to a node once it is ready and has a height.
func (f *fixture) dial(address string, height uint64) *client.Client {
	f.Helper()

	var c *client.Client
	await.NoError(f, "the node listens", func() (err error) {
		c, err = client.Dial(f.Context(), address, client.Options{})
		return err
	})
	f.Cleanup(c.Close)

	await.NoError(f, "the node has caught up", func() error {
		s, err := c.Status(f.Context())
		if err == nil && (!s.Ready || s.Height < height) {
			return fmt.Errorf("height %d of %d, %s", s.Height, height, s.NotReadyReason)
		}
		return err
	})

	return c
}
