package lifecycle

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestRunsControlLoop(t *testing.T) {
	for name, tt := range map[string]struct {
		spec       *v1alpha1.PosNetworkSpec
		validators int
		want       bool
	}{
		"active":             {active, 1, true},
		"paused":             {paused, 1, false},
		"hibernated":         {hibernated, 1, false},
		"without validators": {active, 0, false},
	} {
		if got := RunsControlLoop(tt.spec, tt.validators); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestHasLiveFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		status *message.Status
		want   bool
	}{
		"no response":          {nil, false},
		"no faults":            {&message.Status{}, false},
		"only those of a test": {&message.Status{Faults: &message.FaultStatus{}}, false},
		"a live fault":         {&message.Status{Faults: &message.FaultStatus{Active: make([]message.ActiveFault, 1)}}, true},
	} {
		polled := &nodemonitor.Snapshot{Nodes: make([]nodemonitor.Node, 2)}
		polled.Nodes[1].Status = tt.status

		if got := HasLiveFaults(polled); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// idleStep returns a step of a network that is as in its manifest.
func idleStep() Step {
	return Step{Polled: &nodemonitor.Snapshot{
		Nodes:      []nodemonitor.Node{{IsCaughtUp: true}},
		Validators: &message.Validators{Validators: []message.Validator{{Name: "a", Stake: 1, EffectiveStake: 1}}},
	}}
}

func TestNextProgress(t *testing.T) {
	for name, tt := range map[string]struct {
		isCaughtUp              bool
		current, progress, want string
	}{
		"a change begins":             {true, "", "new", "new"},
		"a change ends":               {true, "old", "", ""},
		"offline, a change continues": {false, "old", "new", "new"},
		"offline, none begins":        {false, "", "new", ""},
		"offline, none ends":          {false, "old", "", "old"},
	} {
		s := idleStep()
		s.Polled.Nodes[0].IsCaughtUp = tt.isCaughtUp
		s.Progress = tt.progress

		if got := s.NextProgress(tt.current); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestIsLast(t *testing.T) {
	record := []topology.StakeChange{{}}
	raiseStake := func(s *Step) { s.Polled.Validators.Validators[0].Stake++ }
	inMaintenance := &message.Staking{Validators: []message.StakingValidator{{ConfiguredStake: 1, Maintenance: true}}}

	for name, tt := range map[string]struct {
		change  func(*Step)
		pending []topology.StakeChange
		want    bool
	}{
		"nothing is left":             {func(*Step) {}, nil, true},
		"no node has caught up":       {func(s *Step) { s.Polled.Nodes[0].IsCaughtUp = false }, nil, false},
		"the validators are unknown":  {func(s *Step) { s.Polled.Validators = nil }, nil, false},
		"a change is in progress":     {func(s *Step) { s.Progress = "restarting a" }, nil, false},
		"a record is to be submitted": {func(s *Step) { s.Records = record }, nil, false},
		"a record is pending":         {func(*Step) {}, record, false},
		"a stake is not effective":    {raiseStake, nil, false},
		"the same with staking":       {func(s *Step) { raiseStake(s); s.Polled.Staking = &message.Staking{} }, nil, true},
		"maintenance lasts":           {func(s *Step) { s.Polled.Staking = inMaintenance }, nil, false},
	} {
		s := idleStep()
		tt.change(&s)

		if got := s.IsLast(stakeplan.Submissions{Pending: tt.pending}); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestIsEndingMaintenance(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*nodemonitor.Snapshot)
		want   bool
	}{
		"the validator is back": {func(*nodemonitor.Snapshot) {}, true},
		"it is down":            {func(s *nodemonitor.Snapshot) { s.Nodes[0].Status = nil }, false},
		"it is banned":          {func(s *nodemonitor.Snapshot) { s.Staking.Validators[0].State = message.ValidatorBanned }, false},
		"the block is made":     {func(s *nodemonitor.Snapshot) { s.Staking.Validators[0].Maintenance = false }, false},
		"the chain is halted":   {func(s *nodemonitor.Snapshot) { s.Head.Status.Halt = &message.Halt{} }, false},
		"there is no staking":   {func(s *nodemonitor.Snapshot) { s.Staking = nil }, false},
		"the poll has missed it": {func(s *nodemonitor.Snapshot) {
			s.Staking = nil
			s.Head.Status.Params.Staking.EpochBlocks = 10
		}, true},
	} {
		s := idleStep().Polled
		s.Nodes[0].Status = &message.Status{}
		s.Head = new(s.Nodes[0])
		s.Staking = &message.Staking{Validators: []message.StakingValidator{{ConfiguredStake: 1, Maintenance: true}}}

		if tt.change(s); IsEndingMaintenance(s) != tt.want {
			t.Errorf("%s: want %v", name, tt.want)
		}
	}
}
