package conditions_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var startTime = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// healthyObservation returns a healthy network of validators a, b, c and so on with these stakes.
func healthyObservation(height uint64, stakes ...uint64) conditions.Observation {
	o := conditions.Observation{
		Time: startTime, Generation: 7,
		Validators: &message.Validators{Height: height + 1},
		Fairness:   &message.Fairness{Draws: height, PValue: 1, Fair: true, GoodnessOfFit: message.TestResult{DegreesOfFreedom: 2, PValue: 0.5}},
		Endpoints:  v1alpha1.Endpoints{API: "ws://127.0.0.1:9000/ws"},
	}
	for i, stake := range stakes {
		name := string(rune('a' + i))
		o.Nodes = append(o.Nodes, conditions.Node{
			Name: name, Address: "127.0.0.1:900" + fmt.Sprint(i), Stake: stake,
			Status:  &message.Status{Height: height, HeadHash: blockHash(height), HeadTime: blockTime(height), Ready: true},
			Winners: winners(height),
		})
		o.Validators.Validators = append(o.Validators.Validators, message.Validator{
			Name: name, Stake: stake, EffectiveStake: stake, Drawn: 4, Won: 3, Missed: 1,
		})
		o.Validators.TotalStake += stake
	}
	return o
}

func blockHash(height uint64) types.Hash { return types.SumHash([]byte{byte(height)}) }

func blockTime(height uint64) message.Timestamp {
	return message.Timestamp(types.TimeOf(startTime.Add(time.Duration(height) * time.Second)))
}

func winners(height uint64) []message.Winner {
	var list []message.Winner
	for h := height; h > 0 && len(list) < 12; h-- {
		list = append(list, message.Winner{Height: h, Validator: "a", Guest: h%2 == 0, Hash: blockHash(h), Time: blockTime(h), Records: 3})
	}
	return list
}

// formatConditions returns a line such as "True AllReady: …" for each condition.
func formatConditions(s v1alpha1.PosNetworkStatus) map[string]string {
	out := map[string]string{}
	for _, c := range s.Conditions {
		out[c.Type] = fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message)
	}
	return out
}

func TestHealthyNetwork(t *testing.T) {
	s := conditions.Status(healthyObservation(15, 100, 50, 10), v1alpha1.PosNetworkStatus{})
	if s.Phase != v1alpha1.PhaseRunning || s.Height != 15 || s.HeadHash != blockHash(15).String() || s.ObservedGeneration != 7 {
		t.Errorf("phase %s, height %d, head %s, generation %d", s.Phase, s.Height, s.HeadHash, s.ObservedGeneration)
	}
	if !s.HeadTime.Time.Equal(startTime.Add(15 * time.Second)) {
		t.Errorf("head time %v", s.HeadTime)
	}
	if s.TotalStake != 160 || s.OnlineStake != 160 || s.FaultMargin != 53 || s.Validators != 3 || s.ReadyValidators != 3 {
		t.Errorf("total %d, online %d, margin %d, ready %d of %d", s.TotalStake, s.OnlineStake, s.FaultMargin, s.ReadyValidators, s.Validators)
	}
	if len(s.Winners) != 10 || s.Winners[0].Height != 15 || s.Winners[0].Validator != "a" || s.Winners[1].Validator != "guest 00000000" {
		t.Errorf("winners %+v", s.Winners)
	}
	want := v1alpha1.ValidatorStatus{
		Name: "b", Address: "127.0.0.1:9001", Stake: 50, EffectiveStake: 50, Online: true, Height: 15, Drawn: 4, Won: 3, Missed: 1,
	}
	if s.ValidatorStatuses[1] != want {
		t.Errorf("b is %+v, want %+v", s.ValidatorStatuses[1], want)
	}
	if s.Fairness.Draws != 15 || s.Fairness.PValue != "0.5" || !s.Fairness.Fair {
		t.Errorf("fairness %+v", s.Fairness)
	}
	for condition, want := range map[string]string{
		v1alpha1.ConditionReady:       "True AllReady: validators with 160 of a total stake of 160 are online, and their chains match",
		v1alpha1.ConditionProgressing: "False Reconciled: the network matches its spec",
		v1alpha1.ConditionDegraded:    "False AllOnline: all nodes are online and caught up",
		v1alpha1.ConditionQuorumLost:  "False QuorumOnline: validators with 160 of a total stake of 160 are online; more than two thirds are required",
		v1alpha1.ConditionDiverged:    "False SameBlocks: the validators have the same block at each height that was compared",
		v1alpha1.ConditionLotteryFair: "True MatchesStakes: 15 draws match the stakes with a p-value of 0.5",
	} {
		if got := formatConditions(s)[condition]; got != want {
			t.Errorf("%s:\n got %s\nwant %s", condition, got, want)
		}
	}
}

func TestConditions(t *testing.T) {
	running := v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning}
	tests := []struct {
		name     string
		change   func(*conditions.Observation)
		previous v1alpha1.PosNetworkStatus
		phase    v1alpha1.Phase
		want     map[string]string
	}{
		{"the validator with the least stake is offline", func(o *conditions.Observation) { o.Nodes[2].Status = nil }, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":    "False ValidatorsOffline: validators offline: c",
			"Degraded": "True ValidatorsOffline: validators offline: c",
		}},
		{"the validator with the most stake is offline", func(o *conditions.Observation) { o.Nodes[0].Status = nil }, running, v1alpha1.PhaseHalted, map[string]string{
			"Ready": "False QuorumLost: validators with 60 of a total stake of 160",
			"QuorumLost": "True InsufficientStake: validators with 60 of a total stake of 160 are online; " +
				"more than two thirds are required: the chain is halted",
		}},
		{"no node has responded yet", func(o *conditions.Observation) {
			*o = conditions.Observation{Time: startTime, Nodes: []conditions.Node{{Name: "a", Stake: 5}, {Name: "b", Stake: 6}}}
		}, v1alpha1.PosNetworkStatus{}, v1alpha1.PhasePending, map[string]string{
			"Ready":       "False QuorumLost",
			"QuorumLost":  "False Starting: the network is starting: validators with 0 of a total stake of 11",
			"Degraded":    "True ValidatorsOffline: validators offline: a, b",
			"LotteryFair": "Unknown NoDraws",
		}},
		{"two nodes are catching up", func(o *conditions.Observation) { o.Nodes[0].Status.Ready, o.Nodes[1].Status.Ready = false, false }, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":    "False ValidatorsBehind: validators not caught up: a, b",
			"Degraded": "True ValidatorsBehind: validators not caught up: a, b",
		}},
		{"all nodes are catching up at the start", func(o *conditions.Observation) {
			for i := range o.Nodes {
				o.Nodes[i].Status.Ready = false
			}
		}, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhasePending}, v1alpha1.PhasePending, map[string]string{"Ready": "False ValidatorsBehind", "QuorumLost": "False"}},
		{"different blocks at a common height", func(o *conditions.Observation) {
			o.Nodes[1].Winners[3].Hash = blockHash(99)
			o.Nodes[1].Status.Height = 11
		}, running, v1alpha1.PhaseDiverged, map[string]string{
			"Ready":    "False Diverged: a and b have different blocks at height 12",
			"Diverged": "True DifferentBlocks: a and b have different blocks at height 12",
		}},
		{"a divergence that was resolved", func(*conditions.Observation) {}, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseDiverged, Conditions: []metav1.Condition{
			{Type: "Diverged", Status: metav1.ConditionTrue, Message: "a and b have different blocks at height 2"},
		}}, v1alpha1.PhaseRunning, map[string]string{"Ready": "True AllReady", "Diverged": "False SameBlocks"}},
		{"a divergence that is acknowledged", func(o *conditions.Observation) {
			o.Nodes[0].Winners, o.Nodes[2].Winners = nil, nil
			o.Nodes[0].Blocks, o.Nodes[2].Blocks = map[uint64]types.Hash{3: blockHash(3)}, map[uint64]types.Hash{3: blockHash(4)}
			o.AcknowledgedHeight = 3
		}, running, v1alpha1.PhaseRunning, map[string]string{"Ready": "True", "Diverged": "False Acknowledged: a and c have different blocks at height 3, which is acknowledged"}},
		{"a divergence above the acknowledged height", func(o *conditions.Observation) {
			o.Nodes[1].Status.HeadHash, o.Nodes[1].Winners = blockHash(99), nil
			o.AcknowledgedHeight = 14
		}, running, v1alpha1.PhaseDiverged, map[string]string{"Diverged": "True DifferentBlocks: a and b have different blocks at height 15"}},
		{"an unfair lottery", func(o *conditions.Observation) { o.Fairness.PValue, o.Fairness.Fair = 0.00001, false }, running, v1alpha1.PhaseRunning, map[string]string{
			"LotteryFair": "False Unfair: 15 draws do not match the stakes: the probability of such a result in a fair lottery is 1e-05 at most",
		}},
		{"changing", func(o *conditions.Observation) { o.Progress = "the stake of bob changes from 1 to 2" }, running, v1alpha1.PhaseRunning, map[string]string{
			"Progressing": "True Reconciling: the stake of bob changes from 1 to 2",
		}},
		{"changing, with blockers", func(o *conditions.Observation) {
			o.Progress = "the stake of bob changes from 1 to 2"
			o.Blockers = []conditions.Issue{{conditions.ReasonNameConflict, "Service alpha-api exists"}, {conditions.ReasonStakeChangeBlocked, "the stake of c cannot change"}}
		}, running, v1alpha1.PhaseRunning, map[string]string{
			"Ready":       "False NameConflict",
			"Stalled":     "True NameConflict: Service alpha-api exists; the stake of c cannot change",
			"Progressing": "False NameConflict: Service alpha-api exists; the stake of c cannot change. In progress: the stake of bob changes from 1 to 2",
		}},
		{"a blocked rollout", func(o *conditions.Observation) {
			o.Nodes[2].Status = nil
			o.Blockers = []conditions.Issue{{conditions.ReasonRolloutBlocked, "c does not start"}}
			o.Issues = []conditions.Issue{{conditions.ReasonImageUnavailable, "pod alpha-c-0: image x cannot be pulled"}}
		}, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":       "False RolloutBlocked",
			"Stalled":     "True RolloutBlocked",
			"Progressing": "False RolloutBlocked: c does not start",
			"Degraded":    "True ImageUnavailable: validators offline: c; pod alpha-c-0: image x cannot be pulled",
		}},
		{"a rule that does not compile", func(o *conditions.Observation) {
			o.InvalidSpec = &conditions.Issue{Reason: conditions.ReasonInvalidSpec, Message: "spec.builder.when: no such variable"}
			o.Progress = "ignored"
		}, running, v1alpha1.PhaseRunning, map[string]string{
			"Ready":       "False InvalidSpec: spec.builder.when: no such variable",
			"Progressing": "False InvalidSpec: spec.builder.when: no such variable. Nothing changes until the spec is corrected",
			"QuorumLost":  "False",
		}},
		{"a lost key while all nodes run", func(o *conditions.Observation) {
			o.Issues = []conditions.Issue{{"KeysLost", "Secret alpha-a-keys is gone"}}
		}, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":    "False KeysLost",
			"Stalled":  "True KeysLost",
			"Degraded": "True KeysLost: Secret alpha-a-keys is gone",
		}},
		{"more issues than are listed", func(o *conditions.Observation) {
			for i := range 8 {
				o.Issues = append(o.Issues, conditions.Issue{Reason: conditions.ReasonVolumeUnavailable, Message: fmt.Sprint("claim ", i)})
			}
		}, running, v1alpha1.PhaseDegraded, map[string]string{
			"Degraded": "True VolumeUnavailable: claim 0; claim 1; claim 2; claim 3; claim 4; and 3 more",
		}},
		{"a node that reports a false height", func(o *conditions.Observation) {
			o.Nodes[2].Status.Height, o.Nodes[2].ClaimedHeight = 1_000_000, 1_000_000
		}, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":    "False ValidatorsInconsistent",
			"Degraded": "True ValidatorsInconsistent: c reports block 1000000, which no other validator has",
		}},
		{"a false height, and a node that is behind", func(o *conditions.Observation) {
			o.Nodes[1].Status.Height, o.Nodes[1].ClaimedHeight = 1_000_000, 1_000_000
			o.Nodes[2].Status.Ready = false
		}, running, v1alpha1.PhaseDegraded, map[string]string{
			"Ready":    "False ValidatorsInconsistent: b reports block 1000000, which no other validator has; validators not caught up: c",
			"Degraded": "True ValidatorsInconsistent: b reports block 1000000, which no other validator has; validators not caught up: c",
		}},
		{"a stalled block without a quorum", func(o *conditions.Observation) {
			o.StallTimeout = time.Minute
			o.Nodes[0].Status = nil
			o.Nodes[1].WorkingSince, o.Nodes[2].WorkingSince = startTime.Add(-time.Hour), startTime.Add(-time.Hour)
		}, running, v1alpha1.PhaseHalted, map[string]string{"Ready": "False QuorumLost", "Degraded": "True ValidatorsOffline: validators offline: a"}},
		{"a node that is slightly ahead", func(o *conditions.Observation) {
			o.Nodes[2].Status.Height, o.Nodes[2].ClaimedHeight = 17, 15
		}, running, v1alpha1.PhaseRunning, map[string]string{"Degraded": "False AllOnline"}},
		{"a stalled chain", func(o *conditions.Observation) {
			o.StallTimeout = time.Minute
			for i := range o.Nodes {
				o.Nodes[i].WorkingSince, o.Nodes[i].Status.Round = startTime.Add(-2*time.Minute), 7
				o.Nodes[i].Status.OnlineStake, o.Nodes[i].Status.TotalStake = 160, 160
			}
			o.Nodes[1].IsIsolated = true
		}, running, v1alpha1.PhaseHalted, map[string]string{
			"Ready": "False ChainStalled: no block was committed for more than 1m0s; height 16 is in round 7; " +
				"validators that are not connected to a quorum: b",
			"QuorumLost": "False QuorumOnline",
			"Degraded":   "True ChainStalled: no block was committed",
		}},
		{"a stall reported by too little stake", func(o *conditions.Observation) {
			o.StallTimeout = time.Minute
			o.Nodes[1].WorkingSince = startTime.Add(-2 * time.Minute)
			o.Nodes[0].WorkingSince = startTime.Add(-time.Minute)
		}, running, v1alpha1.PhaseRunning, map[string]string{"Ready": "True", "Degraded": "False AllOnline"}},
		{"a node with another key than the chain counts", func(o *conditions.Observation) { o.Nodes[0].Status.Key = types.PublicKey{1} }, running, v1alpha1.PhaseHalted, map[string]string{
			"QuorumLost": "True InsufficientStake: validators with 60 of a total stake of 160 are online",
		}},
		{"different blocks at an older height", func(o *conditions.Observation) {
			o.Nodes[0].Winners, o.Nodes[2].Winners = nil, nil
			o.Nodes[0].Blocks = map[uint64]types.Hash{3: blockHash(3)}
			o.Nodes[2].Blocks = map[uint64]types.Hash{3: blockHash(4)}
		}, running, v1alpha1.PhaseDiverged, map[string]string{"Diverged": "True DifferentBlocks: a and c have different blocks at height 3"}},
		{"different heads", func(o *conditions.Observation) {
			o.Nodes[1].Status.HeadHash, o.Nodes[1].Winners = blockHash(99), nil
		}, running, v1alpha1.PhaseDiverged, map[string]string{"Diverged": "True DifferentBlocks: a and b have different blocks at height 15"}},
		{"an error of the API server", func(o *conditions.Observation) {
			o.Blockers = []conditions.Issue{{conditions.ReasonAPIServerError, "apply StatefulSet alpha-a: timeout"}}
		}, running, v1alpha1.PhaseRunning, map[string]string{"Ready": "False APIServerError", "Stalled": "False", "Progressing": "False APIServerError"}},
		{"an error of the API server during a rollout", func(o *conditions.Observation) {
			o.Blockers = []conditions.Issue{{conditions.ReasonAPIServerError, "apply StatefulSet alpha-a: timeout"}}
			o.Progress = "restarting: a"
		}, running, v1alpha1.PhaseRunning, map[string]string{"Ready": "False APIServerError", "Progressing": "True APIServerError"}},
		{"a new network", func(o *conditions.Observation) {
			o.Nodes[0].Status, o.Validators, o.Progress = nil, nil, "starting: a"
		}, v1alpha1.PosNetworkStatus{}, v1alpha1.PhasePending, map[string]string{"Ready": "False Reconciling", "QuorumLost": "False Starting", "Progressing": "True"}},
		{"a resumed network", func(o *conditions.Observation) {
			o.Nodes[0].Status = nil
		}, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseHibernated}, v1alpha1.PhasePending, map[string]string{"Ready": "False QuorumLost", "QuorumLost": "False Starting"}},
		{"paused, and the spec was edited", func(o *conditions.Observation) {
			o.Paused, o.Progress = true, "1 of 3 validators have the new template"
		},
			running, v1alpha1.PhasePaused, map[string]string{
				"Ready": "False Paused: spec.paused is true. Pending: 1 of 3", "Progressing": "False Paused", "Stalled": "False",
			}},
		{"paused", func(o *conditions.Observation) { o.Paused = true }, running, v1alpha1.PhasePaused, map[string]string{
			"Ready": "True", "Progressing": "False Paused: spec.paused is true",
		}},
		{"hibernated", func(o *conditions.Observation) {
			o.Hibernated = true
			o.Nodes[0].Status, o.Nodes[1].Status, o.Nodes[2].Status = nil, nil, nil
		}, running, v1alpha1.PhaseHibernated, map[string]string{
			"Ready": "True Hibernated", "Degraded": "False Hibernated", "QuorumLost": "False Hibernated",
		}},
		{"hibernated, and a key is lost", func(o *conditions.Observation) {
			o.Hibernated = true
			o.Issues = []conditions.Issue{{"KeysLost", "Secret alpha-a-keys is gone"}}
		}, running, v1alpha1.PhaseHibernated, map[string]string{"Ready": "False KeysLost", "Degraded": "True KeysLost: Secret alpha-a-keys is gone"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := healthyObservation(15, 100, 50, 10)
			tt.change(&o)
			s := conditions.Status(o, tt.previous)
			if s.Phase != tt.phase {
				t.Errorf("phase %s, want %s", s.Phase, tt.phase)
			}
			got := formatConditions(s)
			for condition, want := range tt.want {
				if !strings.HasPrefix(got[condition], want) {
					t.Errorf("%s:\n got %s\nwant %s…", condition, got[condition], want)
				}
			}
		})
	}
}

// Without the margin there is still a quorum; without one token more there is none.
// A node chooses its version, which remains in the status while it is offline.
func TestVersion(t *testing.T) {
	o := healthyObservation(15, 100, 50, 10)
	o.Nodes[1].Status.Version = "v1\x1b[2J" + strings.Repeat("0", 1000)
	s := conditions.Status(o, v1alpha1.PosNetworkStatus{})

	o.Nodes[1].Status = nil
	got := conditions.Status(o, s).ValidatorStatuses[1].Version
	if !strings.HasPrefix(got, "v1 [2J0") || len(got) > 70 {
		t.Errorf("the version is %q", got)
	}
}

func TestFaultMargin(t *testing.T) {
	for total := uint64(1); total < 200; total++ {
		s := conditions.Status(healthyObservation(1, total), v1alpha1.PosNetworkStatus{})
		left := total - uint64(s.FaultMargin)
		if 3*left <= 2*total || 3*(left-1) > 2*total {
			t.Fatalf("the margin of a stake of %d is %d, which leaves %d", total, s.FaultMargin, left)
		}
	}
}

func TestPreviousStatus(t *testing.T) {
	first := conditions.Status(healthyObservation(15, 100, 50, 10), v1alpha1.PosNetworkStatus{})
	o := healthyObservation(16, 100, 50, 10)
	o.Time = startTime.Add(time.Minute)
	o.Nodes[2].Status = nil
	second := conditions.Status(o, first)
	for _, c := range second.Conditions {
		since := startTime
		if c.Type == v1alpha1.ConditionDegraded || c.Type == v1alpha1.ConditionReady {
			since = o.Time
		}
		if !c.LastTransitionTime.Time.Equal(since) {
			t.Errorf("%s is %s since %v, want %v", c.Type, c.Status, c.LastTransitionTime, since)
		}
	}
	if v := second.ValidatorStatuses[2]; v.Online || v.Height != 15 || v.Won != 3 {
		t.Errorf("c, offline, is %+v: want its last height kept", v)
	}

	dark := conditions.Observation{Time: startTime, Nodes: []conditions.Node{{Name: "a", Stake: 160}}}
	third := conditions.Status(dark, second)
	if third.Height != 16 || third.HeadHash != blockHash(16).String() || len(third.Winners) != 10 || third.Fairness.Draws != 16 || third.Phase != v1alpha1.PhaseHalted {
		t.Errorf("with all nodes offline: %+v", third)
	}
	if third.ValidatorStatuses[0].EffectiveStake != 100 || third.ValidatorStatuses[0].Won != 3 {
		t.Errorf("a, offline, is %+v", third.ValidatorStatuses[0])
	}
}

// Flux and other deployment tools evaluate a status with kstatus.
func TestKstatus(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*conditions.Observation)
		want   string
	}{
		"healthy":             {func(*conditions.Observation) {}, "Current"},
		"suspended":           {func(o *conditions.Observation) { o.Hibernated, o.Nodes[0].Status, o.Nodes[1].Status = true, nil, nil }, "Current"},
		"being suspended":     {func(o *conditions.Observation) { o.Hibernated, o.Progress = true, "stopping: 2 pods" }, "InProgress"},
		"a rollout":           {func(o *conditions.Observation) { o.Progress = "1 of 2 validators have the new template" }, "InProgress"},
		"a validator offline": {func(o *conditions.Observation) { o.Nodes[0].Status = nil }, "InProgress"},
		"an older spec":       {func(o *conditions.Observation) { o.Generation-- }, "InProgress"},
		"a missing image": {func(o *conditions.Observation) {
			o.Blockers = []conditions.Issue{{Reason: conditions.ReasonImageUnavailable}}
		}, "Failed"},
		"a rule that fails": {func(o *conditions.Observation) {
			o.InvalidSpec = &conditions.Issue{Reason: conditions.ReasonInvalidSpec}
		}, "Failed"},
	} {
		o := healthyObservation(15, 50, 50)
		generation := o.Generation
		tt.change(&o)
		s := conditions.Status(o, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning})
		if got := computeKstatus(t, generation, s); got != tt.want {
			t.Errorf("%s: %s, want %s: %v", name, got, tt.want, formatConditions(s))
		}
	}
}

func computeKstatus(t *testing.T, generation int64, s v1alpha1.PosNetworkStatus) string {
	t.Helper()

	network := &v1alpha1.PosNetwork{Status: s}
	network.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	network.Generation = generation

	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(network)
	if err != nil {
		t.Fatal(err)
	}
	result, err := kstatus.Compute(&unstructured.Unstructured{Object: fields})
	if err != nil {
		t.Fatal(err)
	}

	return result.Status.String()
}
