package releasetest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const networkDir = ".posnet/stored"

// The kinds of fixtures, as the names of the archives end.
const (
	basicKind       = ""
	dataKind        = "data"
	stakingKind     = "staking"
	waitingKind     = "waiting"
	faultKind       = "fault"
	archiveKind     = "archive"
	editedKind      = "edited"
	checkpointsKind = "checkpoints"
	backfillKind    = "backfill"
	seededKind      = "seeded"

	// Package test/clients tests these.
	bookmarksKind = "bookmarks"
	paymentsKind  = "payments"

	// The tests in controllers/test open these.
	hostsKind      = "hosts"
	moveKind       = "move"
	resetKind      = "reset"
	lockKind       = "lock"
	trialKind      = "trial"
	experimentKind = "experiment"
)

// firstWithKind has the first release with each kind of fixture. All later releases must have that kind, too.
var firstWithKind = map[string]string{
	basicKind:       First,
	dataKind:        Third,
	stakingKind:     Third,
	waitingKind:     V020,
	faultKind:       V030,
	archiveKind:     V040,
	editedKind:      V040,
	hostsKind:       V040,
	checkpointsKind: V050,
	moveKind:        V050,
	backfillKind:    V060,
	bookmarksKind:   V060,
	resetKind:       V060,
	lockKind:        V060,
	trialKind:       V070,
	paymentsKind:    V090,
	seededKind:      V0100,
	experimentKind:  V0100,
}

func releasesWithKind(kind string) []Release {
	all := All()
	first := slices.IndexFunc(all, func(r Release) bool { return r.Commit == firstWithKind[kind] })

	return all[first:]
}

func fixtureName(commit, kind string) string {
	if kind == basicKind {
		return commit
	}

	return commit + "-" + kind
}

// fixture is an unpacked fixture, and the working directory of commands.
type fixture struct {
	*testing.T
	release string // its commit
	kind    string
	dir     string
	genesis *genesis.Genesis

	// As the release reported them. Only a basic fixture has blocks and balances.
	status   message.Status
	blocks   message.Blocks
	balances []message.Balance
}

// forEachRelease runs a test with the basic fixture of each release.
func forEachRelease(t *testing.T, test func(f *fixture)) {
	forEachFixture(t, []string{basicKind}, test)
}

// forEachFixture runs a test with each fixture of these kinds, in parallel with all other tests.
func forEachFixture(t *testing.T, kinds []string, test func(f *fixture)) {
	t.Parallel()

	for _, kind := range kinds {
		for _, r := range releasesWithKind(kind) {
			name := fixtureName(r.Commit, kind)

			t.Run(name, func(t *testing.T) {
				t.Parallel()

				// The first tier does not grow with each release. It has the latest one, and those with older formats.
				if !slices.Contains([]string{First, Second, Third, Latest().Commit}, r.Commit) {
					suitetest.FullOnly(t, "the data of further releases")
				}

				f := &fixture{T: t, release: r.Commit, kind: kind, dir: Unpack(t, name)}
				f.load()
				test(f)
			})
		}
	}
}

// needsProgram leaves a test that runs the posnet command to the second tier.
func needsProgram(t *testing.T) {
	t.Helper()

	suitetest.FullOnly(t, "the posnet command with a release's data")
}

func (f *fixture) load() {
	f.decode("reported/status.json", &f.status)
	if f.kind == basicKind {
		f.decode("reported/blocks.json", &f.blocks)
		f.decode("reported/balances.json", &f.balances)
	}

	var err error
	f.genesis, err = genesis.Load(f.path(networkDir, "genesis.json"))
	f.must(err)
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

func (f *fixture) decode(name string, into any) {
	f.Helper()

	f.must(json.Unmarshal(f.read(name), into))
}

// replace replaces the first occurrence of a text in a file.
func (f *fixture) replace(name, text, replacement string) {
	f.Helper()

	before, after, found := strings.Cut(string(f.read(name)), text)
	if !found {
		f.Fatalf("%s does not contain %q", name, text)
	}

	f.must(os.WriteFile(f.path(name), []byte(before+replacement+after), 0o600))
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

func (f *fixture) program() programtest.Program {
	path, err := buildPosnet()
	f.must(err)

	return programtest.Program{Path: path, Dir: f.dir, Env: []string{"XDG_CONFIG_HOME=" + f.path("config"), "HOME=" + f.dir}}
}

// posnet runs a command that must succeed, and returns its standard output.
func (f *fixture) posnet(args ...string) []byte {
	f.Helper()
	return []byte(f.program().MustRun(f, args...))
}

// checkFails runs a command that must exit with code 1, and whose error must contain a text.
func (f *fixture) checkFails(want string, args ...string) {
	f.Helper()

	cmd := f.program().Command(f.Context(), args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), want) {
		f.Errorf("posnet %v: %v, want exit code 1 and %q:\n%s", args, err, want, out)
	}
}

func (f *fixture) ports(n int) *freeport.Block {
	ports, err := freeport.Allocate(n)
	f.must(err)
	f.Cleanup(ports.Release)

	return ports
}

// up runs a network of up to four validators, and returns their API ports.
func (f *fixture) up(args ...string) (api *freeport.Block, stop func()) {
	api = f.ports(4)
	_, port, err := net.SplitHostPort(api.Address(0))
	f.must(err)

	var out bytes.Buffer
	cmd := f.program().Command(context.Background(), // stop interrupts it, after the context of the test has ended
		"up", "--api-port", port, "--p2p-port", "0", "--console-port", "0", "--metrics-port", "0")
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

// startAlone runs alice's node without peers, with a builder rule, and returns the address of its API.
func (f *fixture) startAlone(rule string) string {
	return f.startNode("alice", func(c *config.Config) { c.Builder.When = rule })
}

// startNode runs a validator in this process, and returns the address of its API. It has no peers unless configure
// adds them.
func (f *fixture) startNode(validator string, configure func(*config.Config)) string {
	file, err := config.Open(f.path(networkDir, validator, "config.json"))
	f.must(err)

	c := file.Config()
	c.DataDir = f.path(networkDir, validator, c.DataDir)
	c.Listen = config.Listen{P2P: "127.0.0.1:0", API: "127.0.0.1:0"}
	c.Peers = nil
	configure(c)

	offset, err := clockfile.Open(f.path(networkDir))
	f.must(err)

	options := node.Options{Genesis: f.genesis, Config: c, Keys: f.keys(validator), Offset: offset}
	if f.kind == faultKind || f.kind == seededKind {
		options.ConfigFile = file // it locates the files with faults and regions
	}

	n, err := node.Start(f.Context(), options)
	f.must(err)
	f.Cleanup(func() { f.must(n.Close()) })

	return n.Addresses().API
}

// dial connects to a node once it is ready and has indexed a height.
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
		if err == nil && (s.Index == nil || s.Index.Head < height) {
			return fmt.Errorf("the index is %+v", s.Index)
		}
		return err
	})

	return c
}
