package reset_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/reset"
)

var requestedAt = time.Unix(1e9, 0)

const ownsRequest = `{"f:spec":{"f:reset":{".":{},"f:networkId":{}}}}`

// managed returns an entry for "MANAGER OPERATION".
func managed(who, fields string) metav1.ManagedFieldsEntry {
	manager, operation, _ := strings.Cut(who, " ")

	return metav1.ManagedFieldsEntry{
		Manager: manager, Operation: metav1.ManagedFieldsOperationType(operation),
		Time: &metav1.Time{Time: requestedAt}, FieldsV1: metav1.NewFieldsV1(fields),
	}
}

func TestOnlyTheRequestOfACommandIsReleased(t *testing.T) {
	others := []metav1.ManagedFieldsEntry{managed("helm Apply", ownsRequest), managed("posnet Apply", ownsRequest), {Manager: "empty"}}

	for before, after := range map[string]string{
		ownsRequest: "",
		`{"f:spec":{"f:reset":{"f:snapshot":{}}}}`:               "",
		`{"f:spec":{"f:image":{},"f:reset":{"f:networkId":{}}}}`: `{"f:spec":{"f:image":{}}}`,
		`{"f:metadata":{"f:labels":{}},"f:spec":{"f:reset":{}}}`: `{"f:metadata":{"f:labels":{}}}`,
	} {
		entries := append(slices.Clone(others), managed("posnet Update", before))
		want := others
		if after != "" {
			want = append(slices.Clone(others), managed("posnet Update", after))
		}

		got := reset.WithoutCommand(entries)
		if !reflect.DeepEqual(got, want) || !reset.ReadOwners(entries).HasCommand || reset.ReadOwners(got).HasCommand {
			t.Errorf("%s: got %v", before, got)
		}
	}

	if got := reset.WithoutCommand([]metav1.ManagedFieldsEntry{managed("posnet Update", ownsRequest)}); len(got) == 0 {
		t.Error("the API server would ignore an empty list")
	}
}

// request is a network with a request for its chain, as successive reconciles see it.
type request struct{ reset.Facts }

func newRequest(owners ...string) *request {
	r := &request{reset.Facts{Network: &v1alpha1.PosNetwork{}, ChainID: "old", Now: requestedAt}}
	r.Network.Status.NetworkID = "old"
	r.write("old", owners...)

	return r
}

// write sets spec.reset, or removes it if the id is empty.
func (r *request) write(id string, owners ...string) {
	r.Network.Spec.Reset = nil
	if id != "" {
		r.Network.Spec.Reset = &v1alpha1.Reset{NetworkID: id}
	}

	var entries []metav1.ManagedFieldsEntry
	for _, who := range owners {
		entries = append(entries, managed(who, ownsRequest))
	}
	r.Owners = reset.ReadOwners(entries)
}

func (r *request) writeStatus() {
	r.Network.Status = v1alpha1.PosNetworkStatus{NetworkID: r.ChainID, Reset: r.Status(), DiscardedChains: r.DiscardedChains()}
}

func (r *request) wantStep(t *testing.T, want reset.Step) {
	t.Helper()
	if got := r.Step(); got != want {
		t.Fatalf("got step %d, want %d, with the status %+v", got, want, r.Network.Status)
	}
}

func TestOnlyTheRequestOfACommandEnds(t *testing.T) {
	for owners, want := range map[string]reset.Step{
		"posnet Update": reset.Withdraw, "helm Apply": reset.Prepare, "kubectl-patch Update": reset.Prepare,
		"posnet Apply": reset.Prepare, "posnet Update,helm Apply": reset.Prepare,
	} {
		r := newRequest(strings.Split(owners, ",")...)
		r.Now = requestedAt.Add(reset.CommandTimeout)
		r.wantStep(t, reset.Prepare)

		r.Now = r.Now.Add(time.Second) // the operator was down until now
		r.wantStep(t, want)
	}
}

func TestDeadlineOutlastsTheOwnership(t *testing.T) {
	r := newRequest("posnet Update")
	r.Network.Spec.Paused = true
	if reset.MayRelease(r.Network, r.Owners) {
		t.Fatal("the ownership ends before the status has the deadline")
	}

	r.writeStatus()
	if !reset.MayRelease(r.Network, r.Owners) {
		t.Fatal("the ownership stays while the request waits")
	}

	r.write("old")
	r.writeStatus()
	r.Now = requestedAt.Add(time.Hour)
	r.wantStep(t, reset.Withdraw)

	r.write("old", "helm Apply") // Git now has the same request
	r.wantStep(t, reset.Wait)
}

func TestManifestAddsASnapshotToTheRequestOfACommand(t *testing.T) {
	r := newRequest("posnet Update")
	r.writeStatus()

	r.write("old") // released, and then applied client-side with the same id
	r.Network.Spec.Reset.AfterSnapshot = "monday"
	r.Now = requestedAt.Add(time.Hour)

	r.wantStep(t, reset.Prepare)
	if r.CheckAfterSnapshot(nil, nil, 0) == nil {
		t.Error("the reset does not wait for the snapshot")
	}
}

func TestCommittedResetHasNoDeadline(t *testing.T) {
	r := newRequest("posnet Update")
	r.IsPrepared, r.PreparedID = true, "next"
	r.Network.Status = r.Committed("next")
	r.Now = requestedAt.Add(time.Hour)

	r.wantStep(t, reset.Install)
	if !reset.MayRelease(r.Network, r.Owners) {
		t.Error("the ownership stays")
	}
}

// newRestored returns a network whose chain "old" was reset, and has returned from a backup while spec.reset had another id.
func newRestored(meanwhile string) *request {
	r := newRequest("helm Apply")
	r.Network.Status = r.Committed("next")
	r.ChainID, r.Discarded = "next", []string{"old"}
	r.write(meanwhile)
	r.writeStatus()

	r.ChainID, r.Discarded = "old", nil
	r.writeStatus()
	return r
}

func TestOldRequestSparesARestoredChain(t *testing.T) {
	for _, meanwhile := range []string{"old", "another", ""} {
		r := newRestored(meanwhile)
		for range 2 {
			r.write("old", "helm Apply")
			r.wantStep(t, reset.None)
			r.writeStatus()
		}

		r.write("") // as the message advises
		r.writeStatus()
		r.write("old", "helm Apply")
		r.wantStep(t, reset.Prepare)
	}
}

func TestCommandResetsARestoredChain(t *testing.T) {
	r := newRestored("another")
	r.write("old", "posnet Update")
	r.wantStep(t, reset.Prepare)

	r.writeStatus()
	if !reset.IsUnderWay(r.Network) {
		t.Errorf("the status hides the request: %+v", r.Network.Status)
	}
}

func TestRequestOfANewNetworkSparesALaterRestore(t *testing.T) {
	for _, first := range []string{"fresh", ""} { // the chain of the first status
		r := newRequest("helm Apply")
		r.ChainID = first
		r.writeStatus()

		r.ChainID = "old"
		r.wantStep(t, reset.None)
		r.writeStatus()
		r.wantStep(t, reset.None)
	}
}

func TestAfterSnapshot(t *testing.T) {
	type input struct {
		*request
		snapshot v1alpha1.PosSnapshot
		content  *metav1.PartialObjectMetadata
		height   int64
	}
	type change = func(*input)
	const waits, stalls = conditions.ReasonWaitingForSnapshot, conditions.ReasonResetBlocked

	savedBefore := func(lead time.Duration) change {
		return func(in *input) { in.content.CreationTimestamp.Time = requestedAt.Add(-lead) }
	}
	stale := savedBefore(time.Minute + time.Second)
	ofAnotherChain := func(in *input) { in.snapshot.Status.NetworkID = "earlier" }
	later := func(in *input) { in.Now = requestedAt.Add(15 * time.Minute) }
	deleted := &metav1.Time{Time: requestedAt}
	ownedBy := func(entries ...metav1.ManagedFieldsEntry) change {
		return func(in *input) { in.Owners = reset.ReadOwners(entries) }
	}
	helm := managed("helm Apply", ownsRequest)
	writtenLater := func(fields string) metav1.ManagedFieldsEntry {
		entry := managed("kubectl-patch Update", fields)
		entry.Time.Time = requestedAt.Add(time.Hour)
		return entry
	}

	for name, tt := range map[string]struct {
		changes []change
		reason  string
	}{
		"saved":                    {nil, ""},
		"missing":                  {[]change{func(in *input) { in.snapshot.Name = "other" }}, waits},
		"open":                     {[]change{func(in *input) { in.snapshot.Status.Hash = "" }}, waits},
		"of another chain":         {[]change{ofAnotherChain}, waits},
		"being deleted":            {[]change{func(in *input) { in.snapshot.DeletionTimestamp = deleted }}, waits},
		"left over, for a command": {[]change{ofAnotherChain, ownedBy(managed("posnet Update", ownsRequest))}, ""},

		"without its ConfigMap":          {[]change{func(in *input) { in.content = nil }}, stalls},
		"its ConfigMap is being deleted": {[]change{func(in *input) { in.content.DeletionTimestamp = deleted }}, stalls},
		"its ConfigMap is invalid": {[]change{func(in *input) {
			in.snapshot.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue}}
		}}, stalls},

		"of the same deployment":          {[]change{savedBefore(time.Minute)}, ""},
		"of an earlier one":               {[]change{stale}, stalls},
		"the chain has not grown":         {[]change{stale, func(in *input) { in.height = 6 }}, ""},
		"the request has waited":          {[]change{later}, ""},
		"it has waited too long":          {[]change{later, savedBefore(time.Second)}, stalls},
		"the request has no manager":      {[]change{later, ownedBy()}, stalls},
		"another field was edited later":  {[]change{ownedBy(helm, writtenLater(`{"f:spec":{"f:image":{}}}`))}, ""},
		"afterSnapshot was written later": {[]change{ownedBy(writtenLater(`{"f:spec":{"f:reset":{"f:afterSnapshot":{}}}}`), helm)}, stalls},
	} {
		in := input{request: newRequest("helm Apply"), content: &metav1.PartialObjectMetadata{}, height: 7}
		in.Network.Spec.Reset.AfterSnapshot = "monday"
		in.snapshot.Name = "monday"
		in.snapshot.Status = v1alpha1.PosSnapshotStatus{Hash: "x", NetworkID: "old", Height: 6}
		in.content.CreationTimestamp.Time = requestedAt
		for _, apply := range tt.changes {
			apply(&in)
		}

		issue, _ := errors.AsType[conditions.Issue](in.CheckAfterSnapshot([]v1alpha1.PosSnapshot{in.snapshot}, in.content, in.height))
		if issue.Reason != tt.reason {
			t.Errorf("%s: got %+v", name, issue)
		}
	}
}
