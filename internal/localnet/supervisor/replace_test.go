//go:build unix

package supervisor_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// replacements are the ways to replace a chain. The revert needs the checkpoint "saved".
var replacements = map[string]func(*supervised){
	"revert": func(s *supervised) { s.revert("saved") },
	"reset":  func(s *supervised) { s.must(s.Reset(supervisor.NewChain{})) },
}

// networkView is what a revert must restore.
type networkView struct {
	ID    types.Hash
	Spec  *v1alpha1.PosNetworkSpec
	Nodes []nodeView
}

func (v networkView) String() string {
	text, _ := json.Marshal(v) // all fields have an encoding
	return string(text)
}

type nodeView struct {
	Name, API       string
	Key             types.PublicKey
	Stake           uint64
	IsStopped, Runs bool
}

func (s *supervised) view() networkView {
	current := s.State()

	v := networkView{ID: current.ID, Spec: s.spec()}
	for _, p := range current.Processes {
		v.Nodes = append(v.Nodes, nodeView{Name: p.Name, API: p.API, Key: p.Key, Stake: p.Stake, IsStopped: p.Stopped, Runs: p.IsSupervised})
	}
	return v
}

// wantGateway checks who serves the metrics, and with them any console.
func (s *supervised) wantGateway(want string) {
	s.t.Helper()

	for _, node := range s.State().Nodes {
		if (node.Metrics != "") != (node.Name == want) {
			s.t.Errorf("%s has the metrics address %q, but %s should serve them", node.Name, node.Metrics, want)
		}
	}
}

// wantEnded checks that some processes have ended, unless a validator uses them again.
func (s *supervised) wantEnded(pids []int) {
	s.t.Helper()

	current := s.awaitPIDs()
	for _, pid := range pids {
		if !slices.Contains(current, pid) && syscall.Kill(pid, 0) == nil {
			s.t.Errorf("the process %d of the old chain is left", pid)
		}
	}
}

// The test saves a checkpoint after each change. Then it visits them in both directions, so that each change is undone and redone.
func TestRevertRestoresEachState(t *testing.T) {
	s := supervise(t, twoValidators, stubs(t))

	changes := []struct {
		name    string
		make    func()
		gateway string // after a revert: the first validator that is not stopped, or else the first of all
	}{
		{"first", func() {}, "a"},
		{"one-stopped", func() { s.must(s.Stop("a")) }, "b"},
		{"all-stopped", func() { s.must(s.Stop("b")) }, "a"},
		{"other-stake", func() { s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Validators[0].Stake = 2 }) }, "a"},
		{"joined", func() {
			s.edit(func(spec *v1alpha1.PosNetworkSpec) {
				spec.Validators = append(spec.Validators, v1alpha1.Validator{Name: "c", Stake: 1})
			})
		}, "c"},
		{"paused", func() { s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Paused = true }) }, "c"},
		{"hibernated", func() { s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Paused, spec.Hibernate = false, true }) }, "c"},
	}

	var saved []networkView
	for _, c := range changes {
		c.make()
		s.save(c.name)
		saved = append(saved, s.view())
	}

	for reverts, i := range []int{5, 4, 3, 2, 1, 0, 1, 2, 3, 4, 5, 6, 0} {
		pids := s.awaitPIDs()
		s.revert(changes[i].name)

		if got := s.view(); !reflect.DeepEqual(got, saved[i]) {
			t.Fatalf("after the revert to %s, the network is\n%v\nwant\n%v", changes[i].name, got, saved[i])
		}
		if got := s.State().Reverts; int(got) != reverts+1 {
			t.Errorf("the network counts %d reverts, want %d", got, reverts+1)
		}
		s.wantGateway(changes[i].gateway)
		s.wantEnded(pids)
	}
}

// A browser would otherwise lose its access with a revert, or regain one that the user has withdrawn.
func TestRevertKeepsTheAllowedHosts(t *testing.T) {
	s := supervise(t, `{validators: [{name: a, stake: 1}], api: {allowedHosts: [old.test]}}`, stubs(t))
	s.save("saved")

	want := []string{"new.test"}
	s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.API.AllowedHosts = want })
	s.revert("saved")

	if got := s.spec().API.AllowedHosts; !slices.Equal(got, want) {
		t.Errorf("the allowed hosts are %v, want %v", got, want)
	}
}

// An error of the first start ends posnet up. After a revert, the user can still go to another checkpoint.
func TestFailedStartAfterRevertEndsNothing(t *testing.T) {
	program := filepath.Join(t.TempDir(), "node")
	if err := os.Symlink(stubs(t)["a"], program); err != nil {
		t.Fatal(err)
	}
	s := supervise(t, `{validators: [{name: a, stake: 1}]}`, map[string]string{"a": program})
	s.awaitPIDs()
	s.save("saved")

	s.must(os.Remove(program))
	s.revert("saved")

	await.NoError(t, "the report of the failure", func() error {
		if len(s.StartErrors()) > 0 {
			t.Fatalf("the run ends: %v", <-s.StartErrors())
		}
		if _, isFound := s.findWarning(func(w logs.Warning) bool { return strings.Contains(w.Text, "it restarts in") }); !isFound {
			return errors.New("the journal has none")
		}
		return nil
	})
}

// The data of a checkpoint may exceed the size that it was saved with, so a revert lowers no size.
func TestRevertKeepsTheLargerSizeOfEachNode(t *testing.T) {
	s := supervise(t, `{validators: [{name: a, stake: 1}, {name: b, stake: 1, storage: {size: 4Gi}}], storage: {size: 2Gi}}`, stubs(t))
	s.save("saved")
	s.edit(func(spec *v1alpha1.PosNetworkSpec) {
		spec.Storage.Size = resource.MustParse("3Gi")
		spec.Validators[1].Storage = nil
	})

	s.revert("saved")
	s.awaitPIDs()

	for name, want := range map[string]uint64{"a": 3 << 30, "b": 4 << 30} {
		if got, _ := s.Dir.Size(name); got != want {
			t.Errorf("%s has the size %d, want %d", name, got, want)
		}
	}
}

func TestResetKeepsOnlySpecAndAddresses(t *testing.T) {
	s := supervise(t, twoValidators, stubs(t))
	s.must(s.Stop("a"))
	s.save("saved")
	s.revert("saved") // b becomes the gateway

	old, pids := s.view(), s.awaitPIDs()
	s.must(s.Reset(supervisor.NewChain{}))

	now := s.view()
	if now.ID == old.ID || s.State().Reverts != 0 || !reflect.DeepEqual(now.Spec, old.Spec) {
		t.Errorf("the new chain has %d reverts, and is %+v after %+v", s.State().Reverts, now, old)
	}
	for i, node := range now.Nodes {
		if node.IsStopped || !node.Runs || node.Key == old.Nodes[i].Key || node.API != old.Nodes[i].API {
			t.Errorf("the node is %+v after %+v", node, old.Nodes[i])
		}
	}
	s.wantGateway("a")
	s.wantEnded(pids)
	s.wantWarning("deleted from")

	if _, err := s.Revert("saved"); err == nil {
		t.Error("the checkpoint has outlasted its chain")
	}
}

func TestResetWithOtherValidatorsKeepsTheFirstAddress(t *testing.T) {
	s := supervise(t, twoValidators, stubs(t))
	first := s.State().Nodes[0].API

	s.must(s.Reset(supervisor.NewChain{Spec: &readManifest(t, `{validators: [{name: b, stake: 1}]}`).Spec}))

	if nodes := s.State().Nodes; len(nodes) != 1 || nodes[0].Name != "b" || nodes[0].API != first {
		t.Errorf("the nodes are %+v, want only b at %s", nodes, first)
	}
	s.wantWarning("to " + first)
}

func TestResetStartsFromASnapshot(t *testing.T) {
	s := supervise(t, `{validators: [{name: a, stake: 1}], hibernate: true}`, stubs(t))

	snapshot := func(balance uint64) *genesis.Snapshot {
		origin := genesis.Origin{Name: "earlier", Network: types.Hash{1}, Height: 1, Hash: types.Hash{2}, Time: 1}
		return &genesis.Snapshot{Origin: origin, Accounts: []genesis.Account{{Account: client.AccountOf("shop"), Balance: balance}}}
	}
	naming := s.spec()
	naming.Ledger.Snapshot = "named"

	for _, c := range []struct {
		next supervisor.NewChain
		want uint64
	}{
		{supervisor.NewChain{Snapshot: snapshot(5)}, 5},
		{supervisor.NewChain{Spec: naming, Snapshots: &manifest.Snapshots{"named": snapshot(7)}}, 7},
		{supervisor.NewChain{}, 7},
	} {
		s.must(s.Reset(c.next))

		if got := s.State().Genesis.Accounts; !slices.Contains(got, snapshot(c.want).Accounts[0]) {
			t.Errorf("the accounts are %+v, want one with %d tokens", got, c.want)
		}
	}
}

func TestRefusedReplacementLeavesTheChainRunning(t *testing.T) {
	s := supervise(t, twoValidators, stubs(t))
	s.save("damaged")
	s.must(os.Remove(filepath.Join(s.Dir.Path(), state.CheckpointsDir, "damaged", state.GenesisFile)))

	revert := func(name string) error {
		_, err := s.Revert(name)
		return err
	}
	reset := func(change func(*v1alpha1.PosNetworkSpec)) error {
		spec := s.spec()
		change(spec)
		return s.Reset(supervisor.NewChain{Spec: spec})
	}

	old, pids := s.view(), s.awaitPIDs()
	for cause, err := range map[string]error{
		"a missing checkpoint": revert("missing"),
		"a damaged checkpoint": revert("damaged"),
		"a missing snapshot":   reset(func(spec *v1alpha1.PosNetworkSpec) { spec.Ledger.Snapshot = "missing" }),
		"an invalid rule":      reset(func(spec *v1alpha1.PosNetworkSpec) { spec.Builder.When = "pool.size >" }),
	} {
		if err == nil {
			t.Errorf("%s is accepted", cause)
		}
	}

	if now := s.view(); !reflect.DeepEqual(now, old) || !slices.Equal(s.awaitPIDs(), pids) {
		t.Errorf("the processes and the network are\n%v %v\nwant\n%v %v", s.awaitPIDs(), now, pids, old)
	}
}

func TestNewNodesHaveNoFaultOfTheOldChain(t *testing.T) {
	s := supervise(t, twoValidators, stubs(t))
	s.save("saved")

	for _, name := range []string{"revert", "reset"} {
		s.must(s.SetFaultFile(faultfile.File{Faults: []faultfile.Fault{{Stop: []string{"a"}}}}))
		s.awaitPIDs()
		if !s.has("b", faultfile.Name) {
			t.Fatal("the fault is not stored")
		}

		replacements[name](s)
		s.awaitPIDs()
		if s.has("b", faultfile.Name) {
			t.Errorf("the fault has outlasted the %s", name)
		}
	}
}

const oneValidator = `{validators: [{name: a, stake: 10}], consensus: {minBlockInterval: 0s}}`

// awaitStake waits until the real node has a stake, and the control loop is done. It fails at once if that reports an error.
func (s *supervised) awaitStake(want uint64) {
	s.t.Helper()

	await.NoError(s.t, fmt.Sprintf("a stake of %d", want), func() error {
		isOwnError := func(w logs.Warning) bool { return w.Error && w.Node == s.Name }
		if text, isFound := s.findWarning(isOwnError); isFound {
			s.t.Fatalf("the network fails to reach a stake of %d: %s", want, text)
		}

		current := s.State()
		set := supervisor.Poll(s.t.Context(), current.Network).Validators
		if set == nil || set.Validators[0].Stake != want || current.Progress != "" {
			return fmt.Errorf("the validators are %+v, and the progress is %q", set, current.Progress)
		}
		return nil
	})
}

// The control loop signs changes of stake for one network id, with one authority key, and remembers what it has submitted.
func TestControlLoopServesTheNextChain(t *testing.T) {
	for name, stakeAfter := range map[string]uint64{"revert": 10, "reset": 11} {
		t.Run(name, func(t *testing.T) {
			s := supervise(t, oneValidator, nil)
			setStake := func(stake int64) {
				s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Validators[0].Stake = stake })
				s.awaitStake(uint64(stake))
			}

			s.awaitStake(10)
			s.save("saved")
			setStake(11)

			replacements[name](s)
			s.awaitStake(stakeAfter)
			setStake(12)
		})
	}
}

// A revert keeps the processes of real nodes for the next ones.
func TestRevertEndsTheProcessOfAStoppedValidator(t *testing.T) {
	s := supervise(t, oneValidator, nil)
	s.must(s.Stop("a"))
	s.save("saved")

	s.must(s.Start("a"))
	s.awaitStake(10)
	pids := s.awaitPIDs()

	s.revert("saved")
	s.wantEnded(pids)
	if node := s.State().Nodes[0]; !node.Stopped || node.PID != 0 {
		t.Errorf("the validator is not stopped: %+v", node)
	}
}
