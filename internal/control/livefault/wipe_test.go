package livefault_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// matches reports whether an error contains a text, or is nil if there is no text.
func matches(err error, text string) bool {
	if err == nil {
		return text == ""
	}
	return text != "" && strings.Contains(err.Error(), text)
}

func request(fault string) livefault.Request { return livefault.NewRequest(fault, start, time.Minute) }

func TestAdmitWipe(t *testing.T) {
	const wiped = 3
	inCluster := func(n *livefault.Network) { n.IsDisposable = false }

	for name, tt := range map[string]struct {
		change  func(*livefault.Network)
		refusal string
	}{
		"on a laptop":  {func(*livefault.Network) {}, ""},
		"in a cluster": {inCluster, "allowDestructiveTests"},
		"with consent": {func(n *livefault.Network) { inCluster(n); n.Spec.Disruption.AllowDestructiveTests = true }, ""},
		"paused":       {func(n *livefault.Network) { n.Spec.Paused = true }, "paused or hibernated"},
		"hibernated":   {func(n *livefault.Network) { n.Spec.Hibernate = true }, "paused or hibernated"},
		"under a test": {func(n *livefault.Network) { n.Test = "other" }, "test other runs"},

		"the node is unknown":   {func(n *livefault.Network) { n.Status.ValidatorStatuses[wiped].Name = "e" }, "has no validator d"},
		"it could not restart":  {func(n *livefault.Network) { n.Status.ValidatorStatuses[wiped].CannotRestart = "why" }, "could not start again"},
		"another does not vote": {func(n *livefault.Network) { n.Status.ValidatorStatuses[0].Voting = false }, "cannot restore d"},
		"the chain needs it":    {func(n *livefault.Network) { n.Status.ValidatorStatuses[wiped].EffectiveStake = 2 }, "cannot restore d"},
		"the spec will need it": {func(n *livefault.Network) { n.Spec.Validators[wiped].Stake = 2 }, "cannot restore d"},
		"the stakes are unknown": {func(n *livefault.Network) {
			for i := range n.Status.ValidatorStatuses {
				n.Status.ValidatorStatuses[i].EffectiveStake = 0
			}
		}, "no node has reported the stakes"},
	} {
		n := newNetwork(1, 1, 1, 1)
		tt.change(&n)

		a, err := n.Admit(nil, request("wipe d"), start)
		if !matches(err, tt.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, tt.refusal)
		}
		if wipes := strings.Join(a.Wipe, ",") == "d"; wipes != (tt.refusal == "") || len(a.Requests) > 0 {
			t.Errorf("%s: it wipes %q, and stores %v", name, a.Wipe, a.Requests)
		}
	}
}

func TestOtherFaultsWipeNothing(t *testing.T) {
	if a, err := newNetwork(1, 1, 1, 1).Admit(nil, request("stop d"), start); err != nil || len(a.Wipe) > 0 || len(a.Requests) != 1 {
		t.Errorf("got %+v, %v", a, err)
	}
}

// The nodes c and d were wiped at height 5. Only a can confirm their blocks.
func TestWhatRestoredNodesLack(t *testing.T) {
	const intact, wiped = 0, 2
	type status = v1alpha1.PosNetworkStatus

	for name, tt := range map[string]struct {
		change           func(*status)
		waiting, failure string
	}{
		"nothing":                    {func(*status) {}, "", ""},
		"there is no comparison":     {func(s *status) { s.Conditions = nil }, "not been compared", ""},
		"the comparison is unknown":  {func(s *status) { s.Conditions[0].Status = metav1.ConditionUnknown }, "not been compared", ""},
		"the chains differ":          {func(s *status) { s.Conditions[0].Status = metav1.ConditionTrue }, "", "the chains differ"},
		"it has left":                {func(s *status) { s.ValidatorStatuses = s.ValidatorStatuses[:wiped] }, "", "d has left"},
		"it is offline":              {func(s *status) { s.ValidatorStatuses[wiped].Online = false }, "d does not respond", ""},
		"it lacks a block":           {func(s *status) { s.ValidatorStatuses[wiped].Height = 4 }, "d has 4 of 5 blocks", ""},
		"it does not vote":           {func(s *status) { s.ValidatorStatuses[wiped].Voting = false }, "d does not vote", ""},
		"only wiped nodes respond":   {func(s *status) { s.ValidatorStatuses[intact].Online = false }, "no intact node", ""},
		"its head is still compared": {func(s *status) { s.ValidatorStatuses[intact].Height = 14 }, "", ""},
		"its head is too old":        {func(s *status) { s.ValidatorStatuses[intact].Height = 15 }, "no intact node", ""},
	} {
		n := newNetwork(9, 9, 1, 1)
		n.Status.Height = 5
		a, err := n.Admit(nil, request("wipe c,d"), start)
		if err != nil {
			t.Fatal(err)
		}

		n.Status = status{Conditions: []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionFalse}}}
		for _, name := range []string{"a", "c", "d"} {
			v := v1alpha1.ValidatorStatus{Name: name, Height: 5, EffectiveStake: 1, Online: true, Voting: true}
			n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses, v)
		}
		tt.change(&n.Status)

		waiting, err := a.CheckRestored(n.PosNetwork)
		if (waiting == "") != (tt.waiting == "") || !strings.Contains(waiting, tt.waiting) || !matches(err, tt.failure) {
			t.Errorf("%s: got %q, %v", name, waiting, err)
		}
	}
}

// The archive d is back with the blocks from 500 on, although its peers had all.
func TestWipeWaitsForBackfill(t *testing.T) {
	for name, tt := range map[string]struct {
		peersOldest int64
		waits       bool
	}{
		"a peer has an older block": {499, true},
		"no peer has one":           {500, false},
		"no peer reports one":       {0, false},
	} {
		all := holding{first: 1, last: archiveHead}
		a, err := withArchives(all, all, all).Admit(nil, request("wipe d"), start)
		if err != nil {
			t.Fatal(err)
		}

		var later v1alpha1.PosNetwork
		later.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionFalse}}
		later.Status.ValidatorStatuses = []v1alpha1.ValidatorStatus{
			{Name: "c", Online: true, Height: archiveHead, OldestBlock: tt.peersOldest},
			{Name: "d", Online: true, Height: archiveHead, OldestBlock: 500},
		}

		if waiting, err := a.CheckRestored(&later); (waiting != "") != tt.waits || (err == nil) != tt.waits {
			t.Errorf("%s: got %q, %v", name, waiting, err)
		}
	}
}
