package snapshots

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func posSnapshot(name string) *v1alpha1.PosSnapshot {
	s := &v1alpha1.PosSnapshot{Spec: v1alpha1.PosSnapshotSpec{Network: "alpha"}}
	s.Namespace, s.Name, s.UID, s.Generation = "default", name, apitypes.UID("uid of "+name), 1
	return s
}

func content(network string, accounts int) *genesis.Snapshot {
	s := &genesis.Snapshot{Origin: genesis.Origin{Name: network, Height: 7}}
	for i := range accounts {
		id := types.SumHash([]byte{byte(i), byte(i >> 8)})
		s.Accounts = append(s.Accounts, genesis.Account{Account: types.KeyedAccount(types.PublicKey(id)), Balance: 1})
	}
	genesis.SortAccounts(s.Accounts)
	return s
}

func TestCheckContent(t *testing.T) {
	owner := func(kind, name string) func(*corev1.ConfigMap) {
		return func(c *corev1.ConfigMap) {
			yes := true
			c.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: name, UID: "other", Controller: &yes}}
		}
	}
	data := func(text string) func(*corev1.ConfigMap) {
		return func(c *corev1.ConfigMap) { c.Data = map[string]string{v1alpha1.SnapshotDataKey: text} }
	}
	valid := string(content("alpha", 2).Encode())
	for name, tt := range map[string]struct {
		change       func(*corev1.ConfigMap)
		reason, want string
	}{
		"valid":           {func(*corev1.ConfigMap) {}, reasonSaved, "2 accounts of network alpha after block 7"},
		"earlier":         {owner(v1alpha1.SnapshotKind, "one"), reasonTerminating, "belongs to an earlier snapshot"},
		"foreign":         {owner(v1alpha1.Kind, "posnet-snapshot"), reasonNameConflict, "belongs to PosNetwork posnet-snapshot"},
		"without content": {func(c *corev1.ConfigMap) { c.Data = nil }, reasonInvalidContent, "has no snapshot.json"},
		"truncated":       {data(valid[:len(valid)/2]), reasonInvalidContent, "invalid JSON"},
		"edited":          {data(strings.Replace(valid, `"balance":1`, `"balance":9`, 1)), reasonInvalidContent, "does not match its checksum"},
		"other network":   {data(string(content("beta", 1).Encode())), reasonInvalidContent, "a snapshot of network beta, but spec.network is alpha"},
		"too large":       {data(string(content("alpha", maxAccounts+1).Encode())), reasonTooLarge, "has 5001 accounts"},
	} {
		t.Run(name, func(t *testing.T) {
			c := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.SnapshotConfigMap("one")}}
			data(valid)(c)
			tt.change(c)
			s := posSnapshot("one")
			got, err := checkContent(s, c)
			var issue conditions.Issue
			if err != nil && !errors.As(err, &issue) {
				t.Fatal(err)
			}
			status := newStatus(s, got, issue)
			ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
			if ready.Reason != tt.reason || !strings.Contains(ready.Message, tt.want) || ready.Status == metav1.ConditionTrue != (tt.reason == reasonSaved) {
				t.Errorf("the condition is %+v, want %s: %s", ready, tt.reason, tt.want)
			}
			if stalled := meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStalled); stalled != isStalled(tt.reason) {
				t.Errorf("the condition Stalled is %v", stalled)
			}
		})
	}
}

func TestFindNodes(t *testing.T) {
	node := func(name string, height uint64) nodemonitor.Node {
		n := nodemonitor.Node{Node: conditions.Node{Name: name, Address: name + ":9000"}}
		if height > 0 {
			n.Status = &message.Status{Height: height, NetworkID: types.SumHash([]byte("alpha"))}
		}
		return n
	}
	poll := &nodemonitor.Snapshot{Nodes: []nodemonitor.Node{node("alice", 4), node("bob", 0), node("carol", 9), node("dave", 5)}}
	poll.Head = &poll.Nodes[3]
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "alpha"}}
	from, err := findNodes(n, poll)
	if err != nil || from.height != 5 || from.network != types.SumHash([]byte("alpha")) || !slices.Equal(from.nodes, []string{"dave:9000", "carol:9000", "alice:9000"}) {
		t.Errorf("the source is %+v, %v", from, err)
	}
	for _, none := range []*nodemonitor.Snapshot{nil, {Nodes: poll.Nodes[1:2]}} {
		if _, err := findNodes(n, none); err == nil || err.Error() != "no node of network alpha responds" {
			t.Errorf("without nodes: %v", err)
		}
	}
	n.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionTrue, Message: "two blocks"}}
	if _, err := findNodes(n, poll); err == nil || !strings.Contains(err.Error(), "has diverged, so its state is ambiguous: two blocks") {
		t.Errorf("a diverged network: %v", err)
	}
}

func TestRestoredContent(t *testing.T) {
	s := posSnapshot("one")
	s.Status = *newStatus(s, content("alpha", 2), conditions.Issue{})
	for name, change := range map[string]func(*genesis.Snapshot){
		"nothing": func(*genesis.Snapshot) {},
		"block":   func(c *genesis.Snapshot) { c.Hash[0]++ },
		"network": func(c *genesis.Snapshot) { c.Network[0]++ },
		"balance": func(c *genesis.Snapshot) { c.Accounts[0].Balance++ },
	} {
		restored := content("alpha", 2)
		change(restored)
		c := &corev1.ConfigMap{Data: map[string]string{v1alpha1.SnapshotDataKey: string(restored.Encode())}}
		if _, err := checkContent(s, c); (err == nil) != (name == "nothing") {
			t.Errorf("after a change of %s, the error is %v", name, err)
		}
	}
}

func TestRetriesReachAllNodes(t *testing.T) {
	from := stateSource{nodes: []string{"a", "b", "c", "d"}}
	s := posSnapshot("one")
	if got := from.forAttempt(s).nodes; !slices.IsSorted(got) {
		t.Errorf("the first attempt has the order %v", got)
	}

	s.Status = *newStatus(s, nil, newIssue(reasonSaveFailed, "no node sent its state"))
	for range 100 {
		if slices.Contains(from.forAttempt(s).nodes[:maxAttempts], "d") {
			return
		}
	}
	t.Error("the last node is never tried")
}

func TestSaveAllowedAndReady(t *testing.T) {
	reasonOf := func(err error) string {
		issue := conditions.Issue{Reason: "none"}
		errors.As(err, &issue)
		return issue.Reason
	}

	for name, tt := range map[string]struct {
		content     *genesis.Snapshot
		reason      string
		save, start string // why saving is refused, and why a network waits
	}{
		"saving":    {nil, reasonSaving, "none", conditions.ReasonWaitingForSnapshot},
		"diverged":  {nil, reasonDiverged, "none", conditions.ReasonSnapshotStalled},
		"too large": {nil, reasonTooLarge, reasonTooLarge, conditions.ReasonSnapshotStalled},
		"saved":     {content("alpha", 1), "", reasonDeleted, "none"},
	} {
		s := posSnapshot("one")
		s.Status = *newStatus(s, tt.content, conditions.Issue{Reason: tt.reason})
		if save, start := reasonOf(checkSaveAllowed(s)), reasonOf(checkReady(s)); save != tt.save || start != tt.start {
			t.Errorf("%s: got %s and %s, want %s and %s", name, save, start, tt.save, tt.start)
		}
	}

	if checkReady(posSnapshot("new")) == nil {
		t.Error("a snapshot without a status is ready")
	}
}

func TestCheckHeight(t *testing.T) {
	for confirmed, isAccepted := range map[uint64]bool{0: true, 7: true, 8: true, 9: false} {
		if err := checkHeight(content("alpha", 1), confirmed); (err == nil) != isAccepted {
			t.Errorf("the state of block 7 at height %d: %v", confirmed, err)
		}
	}
}
