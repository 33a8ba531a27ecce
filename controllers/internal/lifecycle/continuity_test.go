package lifecycle

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The history of a restored network, in seconds. The test runs at checkedAt.
const genesisAt, recordedAt, secretRestoredAt, networkRestoredAt, checkedAt = 1000, 1010, 5000, 5030, 6000

func at(second int64) time.Time { return time.Unix(second, 0).UTC() }

// withBlocks returns a node whose oldest block has a height and a time. Its head is five seconds younger.
func withBlocks(oldest uint64, second int64) nodemonitor.Node {
	n := withoutBlocks()
	n.OldestBlock = &message.Winner{Height: oldest, Time: message.Timestamp(types.TimeOf(at(second)))}
	n.Status.Height = oldest + 5
	n.Status.HeadTime = message.Timestamp(types.TimeOf(at(second + 5)))
	return n
}

func withoutBlocks() nodemonitor.Node {
	return nodemonitor.Node{Node: conditions.Node{Stake: 1, Status: &message.Status{Ready: true}}}
}

// newRestore returns a network without a status, whose Secret is from a backup of this release.
func newRestore(nodes ...nodemonitor.Node) *Continuity {
	f := newFixture()
	f.genesis.Time = types.TimeOf(at(genesisAt))
	f.Network.CreationTimestamp = metav1.NewTime(at(networkRestoredAt))
	for _, pod := range f.Pods {
		pod.CreationTimestamp = f.Network.CreationTimestamp
	}

	secret := f.object("alpha-authority").(*corev1.Secret)
	secret.CreationTimestamp = metav1.NewTime(at(secretRestoredAt))
	secret.Annotations = map[string]string{v1alpha1.AnnotationCreatedFor: "earlier", v1alpha1.AnnotationStarted: "true"}

	c := &Continuity{Cluster: f.Cluster, Authority: secret, Genesis: f.genesis, Poll: &nodemonitor.Snapshot{Nodes: nodes}, Now: at(checkedAt)}
	c.Keys = map[string]topology.Keys{"a": {}, "b": {}, "c": {}}
	for i := range nodes {
		nodes[i].Name = c.Network.Spec.Validators[i].Name
	}

	c.store(ChainRecord{StartedBy: at(recordedAt)})
	return c
}

func (c *Continuity) store(r ChainRecord) {
	c.Authority.Annotations[v1alpha1.AnnotationChainRecord] = r.String()
}

func (c *Continuity) report(state ChainState, second int64) {
	condition, _ := ContinuityCheck{State: state, LostAt: at(second)}.Condition(c.Network, at(second))
	c.Network.Status = v1alpha1.PosNetworkStatus{NetworkID: "id", Conditions: []metav1.Condition{condition}}
}

func TestContinuityFollowsTheBlocks(t *testing.T) {
	type nodes = []nodemonitor.Node
	old, young, empty := withBlocks(1, recordedAt), withBlocks(1, recordedAt+1), withoutBlocks()
	offline := nodemonitor.Node{Node: conditions.Node{Stake: 1}}

	starting, timedOut, unread, fullNode := withoutBlocks(), withoutBlocks(), withBlocks(1, recordedAt), withBlocks(1, recordedAt)
	starting.Status.Ready = false
	timedOut.Unknown = true
	unread.OldestBlock = nil
	fullNode.Stake = 0

	for name, tt := range map[string]struct {
		nodes nodes
		want  ChainState
	}{
		"no poll":                             {nil, ChainUnverified},
		"the old first block":                 {nodes{old, old, offline}, ChainContinued},
		"only a third has it":                 {nodes{old, offline, offline}, ChainUnverified},
		"a younger first block":               {nodes{young, young, offline}, ChainLost},
		"only a third claims that":            {nodes{young, old, old}, ChainContinued},
		"the others lack that block yet":      {nodes{young, empty, empty}, ChainLost},
		"all nodes are empty":                 {nodes{empty, empty, empty}, ChainLost},
		"only empty nodes respond":            {nodes{empty, empty, offline}, ChainUnverified},
		"an empty node is not ready":          {nodes{empty, empty, starting}, ChainLost},
		"and the poll lacks a node":           {nodes{empty, starting}, ChainUnverified},
		"an empty node has timed out since":   {nodes{empty, empty, timedOut}, ChainUnverified},
		"a full node has the chain":           {nodes{empty, empty, fullNode}, ChainUnverified},
		"the first block is not read yet":     {nodes{unread, unread, unread}, ChainUnverified},
		"pruned, with blocks of the backup":   {nodes{withBlocks(900, networkRestoredAt-1)}, ChainContinued},
		"pruned, with only the later blocks":  {nodes{withBlocks(900, networkRestoredAt)}, ChainUnverified},
		"a first block from before a restore": {nodes{withBlocks(1, secretRestoredAt-1)}, ChainLost},
	} {
		if got := newRestore(tt.nodes...).Check(); got.State != tt.want || got.NeedsWrite != (tt.want == ChainLost) {
			t.Errorf("%s: got %+v, want %s", name, got, tt.want)
		}
	}
}

func TestLossNeedsANodeThatIsLeaving(t *testing.T) {
	starting := withoutBlocks()
	starting.Status.Ready = false

	c := newRestore(starting, starting, starting)
	c.Keys["leaving"] = topology.Keys{}
	if got := c.Check(); got.State != ChainUnverified {
		t.Errorf("before the first poll of that node, got %+v", got)
	}
}

// Each case begins with a Secret of 0.6.0, which has no record.
func TestEvidenceOfAStart(t *testing.T) {
	hasOlderPod := func(c *Continuity) { c.Pods["a"].CreationTimestamp = metav1.NewTime(at(networkRestoredAt - 1)) }
	isRetained := func(c *Continuity) { c.Authority.CreationTimestamp = metav1.NewTime(at(genesisAt + 1)) }
	isOwn := func(c *Continuity) { c.Authority.Annotations[v1alpha1.AnnotationCreatedFor] = "current" }
	isUnmarked := func(c *Continuity) { delete(c.Authority.Annotations, v1alpha1.AnnotationStarted) }
	hasEmptyRecord := func(c *Continuity) { c.store(ChainRecord{}) }
	isUpgraded := func(c *Continuity) { c.Network.Status.NetworkID = "id" }
	isWaiting := func(c *Continuity) { c.report(ChainUnverified, networkRestoredAt) }
	hasHead := func(c *Continuity) {
		c.Network.Status = v1alpha1.PosNetworkStatus{NetworkID: "id", Height: 9, HeadTime: new(metav1.NewTime(at(2000)))}
	}
	polls := func(nodes ...nodemonitor.Node) func(*Continuity) {
		return func(c *Continuity) { c.Poll.Nodes = nodes }
	}

	type changes = []func(*Continuity)
	for name, tt := range map[string]struct {
		changes changes
		want    ChainRecord
		isKept  bool // nothing is written
	}{
		"a restore":                         {want: ChainRecord{StartedBy: at(networkRestoredAt)}},
		"whose first write has failed":      {changes: changes{isWaiting}, want: ChainRecord{StartedBy: at(networkRestoredAt)}},
		"a restore of the pods first":       {changes: changes{hasOlderPod}, want: ChainRecord{StartedBy: at(secretRestoredAt)}},
		"retained data":                     {changes: changes{isRetained}, want: ChainRecord{StartedBy: at(networkRestoredAt)}},
		"retained data with orphaned pods":  {changes: changes{isRetained, hasOlderPod}, want: ChainRecord{StartedBy: at(networkRestoredAt)}},
		"a restore without blocks":          {changes: changes{isUnmarked}},
		"its second restore":                {changes: changes{hasEmptyRecord}, isKept: true},
		"0.6.0 has taken over the Secret":   {changes: changes{isUpgraded}},
		"a new network":                     {changes: changes{isOwn, isUnmarked}, isKept: true},
		"an earlier status":                 {changes: changes{isOwn, hasHead}, want: ChainRecord{StartedBy: at(2001)}},
		"blocks during a rollback":          {changes: changes{hasEmptyRecord, hasHead}, want: ChainRecord{StartedBy: at(2001)}},
		"the newest head of a poll":         {changes: changes{isOwn, polls(withBlocks(1, 3000), withBlocks(1, 10))}, want: ChainRecord{StartedBy: at(3005)}},
		"but not the head of a third alone": {changes: changes{isOwn, polls(withBlocks(1, 10), withoutBlocks(), withoutBlocks())}, isKept: true},
		"a loss during the upgrade": {
			changes: changes{isOwn, hasHead, polls(withBlocks(1, 3000))},
			want:    ChainRecord{StartedBy: at(2001), LostAt: at(checkedAt)},
		},
	} {
		c := newRestore()
		delete(c.Authority.Annotations, v1alpha1.AnnotationChainRecord)
		for _, change := range tt.changes {
			change(c)
		}

		if got := c.Check(); got.Record.String() != tt.want.String() || got.NeedsWrite == tt.isKept {
			t.Errorf("%s: got %+v, want the record %s", name, got, tt.want)
		}
	}
}

func TestLossIsRemembered(t *testing.T) {
	const lostAt = 5500
	lost := ChainRecord{StartedBy: at(recordedAt), LostAt: at(lostAt)}
	acknowledged := ChainRecord{Acknowledged: at(lostAt)}
	acknowledge := func(c *Continuity, second int64) {
		c.Network.Annotations = map[string]string{v1alpha1.AnnotationAcknowledgedLoss: LossID(at(second))}
	}

	for name, tt := range map[string]struct {
		change     func(*Continuity)
		want       ChainState
		wantRecord ChainRecord
	}{
		"by the status alone":         {func(*Continuity) {}, ChainLost, lost},
		"while the Secret is missing": {func(c *Continuity) { c.Authority = nil }, ChainLost, ChainRecord{}},
		"by the Secret alone": {
			func(c *Continuity) {
				c.store(lost)
				c.Network.Status = v1alpha1.PosNetworkStatus{}
			}, ChainLost, lost,
		},
		"after the acknowledgement of another": {func(c *Continuity) { acknowledge(c, lostAt+1) }, ChainLost, lost},
		"until its own is stored":              {func(c *Continuity) { acknowledge(c, lostAt) }, ChainLost, acknowledged},
		"but not by the old head after that": {
			func(c *Continuity) {
				c.store(acknowledged)
				c.Network.Status.Height = 9
				c.Network.Status.HeadTime = new(metav1.NewTime(at(2000)))
			}, ChainAcknowledged, acknowledged,
		},
		"and the next one in the same second is another": {
			func(c *Continuity) {
				c.store(ChainRecord{StartedBy: at(lostAt), Acknowledged: at(lostAt)})
				acknowledge(c, lostAt)
				c.Poll.Nodes = []nodemonitor.Node{withoutBlocks()}
				c.Now = at(lostAt)
			}, ChainLost, ChainRecord{StartedBy: at(lostAt), LostAt: at(lostAt + 1), Acknowledged: at(lostAt)},
		},
	} {
		c := newRestore()
		c.report(ChainLost, lostAt)
		tt.change(c)

		if got := c.Check(); got.State != tt.want || got.Record.String() != tt.wantRecord.String() {
			t.Errorf("%s: got %+v, want %s with the record %s", name, got, tt.want, tt.wantRecord)
		}
	}
}
