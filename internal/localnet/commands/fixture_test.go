package commands

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

// manifestText has a quorum as long as a runs.
const manifestText = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: alpha}
spec:
  validators: [{name: a, stake: 90}, {name: b, stake: 1}, {name: c, stake: 1}, {name: d, stake: 1}]
  storage: {keepBlocks: 1000}
`

// fixture has real commands, a real manifest and real checkpoints, and a model of the rest.
type fixture struct {
	admin.Handlers
	t        *testing.T
	commands *Commands
	model    *model
	env      *environment
	path     string // of the manifest
}

// simulate calls play in virtual time, and returns the state in which the network then comes to rest.
func simulate(t *testing.T, play func(*fixture)) (final string) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		defer f.commands.Close()

		play(f)
		f.rest()
		final = f.model.String()
	})
	return final
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, path: filepath.Join(t.TempDir(), "posnet.yaml")}
	f.save()
	file, m, err := manifest.Open(f.path)
	f.must(err)

	dir, err := state.Open(filepath.Dir(f.path), m.Name)
	f.must(err)
	t.Cleanup(func() { dir.Close() })
	dir.OmitSyncs()

	store := checkpoint.NewStore(dir, admin.CommandLines{})
	f.model = &model{store: store, genesis: f.newGenesis(dir, m), first: m, manifest: m, changes: make(chan struct{}, 1)}
	records := supervisor.NewRecords(supervisor.Options{Manifest: m, Source: f.path, Warn: func(logs.Warning) {}}, dir, io.Discard)
	f.env = &environment{Records: records, network: f.model, nodes: f.model.nodes()}
	f.commands = start(t.Context(), f.env, Source{Name: f.path, File: file})
	f.Handlers = f.commands.Handlers()

	return f
}

// sharedGenesis saves each of several hundred simulations its keys.
var sharedGenesis *genesis.Genesis

func (f *fixture) newGenesis(dir *state.NetworkDir, m *v1alpha1.PosNetwork) *genesis.Genesis {
	if sharedGenesis != nil {
		return sharedGenesis
	}

	authority, err := dir.Authority(true)
	f.must(err)
	in := topology.Input{Name: m.Name, Spec: &m.Spec, Time: 1, Authority: authority.Public()}
	in.Keys = map[string]topology.Keys{}
	in.HostConfigs = map[string]topology.HostConfig{}
	for i, v := range m.Spec.Validators {
		keys, err := dir.Keys(v.Name, true)
		f.must(err)
		in.Keys[v.Name] = topology.Keys{Sign: keys.Sign.Public(), VRF: keys.VRF.Public()}

		listen := config.Listen{API: "127.0.0.1:9000", P2P: fmt.Sprint("127.0.0.1:", 9200+i)} // nothing listens
		in.HostConfigs[v.Name] = topology.HostConfig{DataDir: state.DataDir, Listen: listen, DialAddress: listen.P2P}
	}

	planned, err := topology.New(in)
	f.must(err)
	sharedGenesis = planned.Genesis

	return sharedGenesis
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// rest lets the commands apply a saved manifest, and renew the faults.
func (f *fixture) rest() { time.Sleep(3 * manifestPollInterval) }

// save writes manifestText with some replacements.
func (f *fixture) save(oldAndNew ...string) {
	if err := os.WriteFile(f.path, []byte(strings.NewReplacer(oldAndNew...).Replace(manifestText)), 0o600); err != nil {
		f.t.Error(err)
	}
}

func (f *fixture) set(validator string, s admin.Settings) error {
	s.Edits = []json.RawMessage{json.RawMessage(`{"validators": [` + validator + `]}`)}

	return f.Set(f.t.Context(), s, func(admin.SetProgress) {})
}

func (f *fixture) fault(text string) error {
	return onlyError(f.Faults.Add(f.t.Context(), text, time.Minute))
}

func onlyError[T any](_ T, err error) error { return err }
