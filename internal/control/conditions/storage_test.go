package conditions_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestStorageLow(t *testing.T) {
	const gib = 1 << 30
	for name, tt := range map[string]struct {
		disk message.Disk
		want string // empty: there is enough space
	}{
		"in memory":         {message.Disk{}, ""},
		"half full":         {message.Disk{Size: gib, Free: gib / 2}, ""},
		"nearly full":       {message.Disk{Size: gib, Free: gib / 8}, "alice (128 of 1024 MiB free)"},
		"large, 5 GiB left": {message.Disk{Size: 100 * gib, Free: 5 * gib}, ""},
		"large and full":    {message.Disk{Size: 100 * gib, Free: 0}, "alice (0 of 102400 MiB free)"},
	} {
		t.Run(name, func(t *testing.T) {
			o := conditions.Observation{Nodes: []conditions.Node{{Name: "alice", Stake: 1, Status: &message.Status{Ready: true, Disk: tt.disk}}}}
			s := conditions.Status(o, v1alpha1.PosNetworkStatus{})
			c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStorageLow)
			if isLow := c.Status == "True"; isLow != (tt.want != "") || !strings.Contains(c.Message, tt.want) {
				t.Errorf("the condition is %s: %s", c.Status, c.Message)
			}
		})
	}
}

func TestNodeThatRejectsRecordsDegradesTheNetwork(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(o *conditions.Observation)
		reason string
	}{
		"a validator":             {func(*conditions.Observation) {}, conditions.ReasonOutOfSpace},
		"a full node":             {func(o *conditions.Observation) { *o = healthyObservation(15, 100, 50, 0) }, conditions.ReasonOutOfSpace},
		"it stores no blocks":     {func(o *conditions.Observation) { o.Nodes[2].Status.Ready = false }, conditions.ReasonValidatorsBehind},
		"another node is offline": {func(o *conditions.Observation) { o.Nodes[1].Status = nil }, conditions.ReasonValidatorsOffline},
		"a full node is offline": {func(o *conditions.Observation) {
			*o = withFullNode()
			o.Nodes[3].Status = nil
		}, conditions.ReasonFullNodesNotReady},
	} {
		o := healthyObservation(15, 1000, 50, 10)
		tt.change(&o)
		o.Nodes[2].Status.RejectsRecords = true
		o.Nodes[2].Status.Disk = message.Disk{Bounded: true}

		s := conditions.Status(o, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning})
		got := formatConditions(s)

		for kind, want := range map[string]string{"Ready": "False " + tt.reason, "Degraded": "True " + tt.reason} {
			if !strings.HasPrefix(got[kind], want) || !strings.Contains(got[kind], "storage.size") {
				t.Errorf("%s: %s is %s", name, kind, got[kind])
			}
		}
		if s.Phase != v1alpha1.PhaseDegraded || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionStalled) {
			t.Errorf("%s: the phase is %s, and Stalled is %s", name, s.Phase, got["Stalled"])
		}
	}
}

func TestStorageLowAdvisesOnce(t *testing.T) {
	var nodes []conditions.Node
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		status := &message.Status{Ready: true, Disk: message.Disk{Size: 6 << 30, Free: 1 << 30}}
		nodes = append(nodes, conditions.Node{Name: name, Stake: 1, IsArchive: true, Status: status})
	}

	for isLocal, want := range map[bool]map[string]int{
		false: {"storage.size": 1, "storage.keepBlocks": 1, "archive": 0},
		true:  {"MiB free": 1, "storage.size": 0, "archive": 0},
	} {
		s := conditions.Status(conditions.Observation{Nodes: nodes, IsLocal: isLocal}, v1alpha1.PosNetworkStatus{})
		c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStorageLow)

		for text, count := range want {
			if c.Status != "True" || strings.Count(c.Message, text) != count {
				t.Errorf("local: %v: want %q %d times in the condition %s: %s", isLocal, text, count, c.Status, c.Message)
			}
		}
	}
}

func TestStorageLowWithArchive(t *testing.T) {
	peer := func(earliest, height uint64) *message.Status {
		return &message.Status{EarliestHeight: earliest, Height: height, KeepBlocks: 1000}
	}
	archive := func(height, missingTo, freeMiB uint64) *message.Status {
		disk := message.Disk{Size: 1 << 30, Free: freeMiB << 20}
		return &message.Status{EarliestHeight: 1, Height: height, Archive: &message.ArchiveStatus{MissingTo: missingTo}, Disk: disk}
	}

	for name, tt := range map[string]struct {
		keeper, peer *message.Status // a keeper without a status has stopped at height 99
		reason, text string
	}{
		"level":                {archive(5000, 0, 900), peer(4001, 5000), "SufficientSpace", ""},
		"empty":                {archive(0, 0, 900), peer(4001, 5000), "SufficientSpace", ""},
		"short of space":       {archive(99, 0, 300), peer(1, 99), "VolumeNearlyFull", "raise its storage.size"},
		"full, small peer":     {archive(99, 0, 1), peer(80, 150), "ArchiveBehind", "raise its storage.size"},
		"stopped briefly":      {nil, peer(1, 599), "SufficientSpace", ""},
		"stopped for long":     {nil, peer(1, 600), "ArchiveBehind", "blocks 100 to 600"},
		"last chance":          {nil, peer(100, 1099), "ArchiveBehind", "start it now"},
		"stopped for too long": {nil, peer(102, 1101), "ArchiveStranded", "blocks 100 to 101"},
		"another archive":      {nil, archive(5000, 0, 900), "SufficientSpace", ""},
		"stranded":             {archive(99, 200, 900), nil, "ArchiveStranded", "keeper: the node lacks blocks 100 to 200"},
	} {
		o := conditions.Observation{Nodes: []conditions.Node{
			{Name: "keeper", Stake: 1, IsArchive: true, Status: tt.keeper}, {Name: "alice", Stake: 9, Status: tt.peer},
		}}
		s := conditions.Status(o, v1alpha1.PosNetworkStatus{ValidatorStatuses: []v1alpha1.ValidatorStatus{{Name: "keeper", Height: 99}}})

		c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStorageLow)
		if c.Reason != tt.reason || !strings.Contains(c.Message, tt.text) || strings.Contains(c.Message, "keepBlocks") {
			t.Errorf("%s: the condition is %s: %s", name, c.Reason, c.Message)
		}
	}
}
