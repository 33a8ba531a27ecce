package testdriver

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/types"
)

// runRecord states that a test has begun.
type runRecord struct {
	UID     apitypes.UID     `json:"uid"`              // of the test that ran
	Test    types.Hash       `json:"test"`             // see testHash
	Network types.Hash       `json:"network,omitzero"` // id of the tested chain; zero: unknown
	Verdict v1alpha1.Verdict `json:"verdict,omitempty"`
}

// testHash covers name and spec: an edited or renamed copy is a new test.
func testHash(t *v1alpha1.PosTest) types.Hash {
	spec, err := json.Marshal(t.Spec)
	if err != nil {
		panic("encode test: " + err.Error()) // impossible: it was decoded from JSON
	}
	return types.SumHash([]byte(t.Name), spec)
}

// recordOf returns the record of a test; nil: it has not begun.
func recordOf(t *v1alpha1.PosTest) *runRecord {
	record := &runRecord{}
	if json.Unmarshal([]byte(t.Annotations[v1alpha1.AnnotationRun]), record) != nil || record.Test != testHash(t) {
		return nil
	}
	return record
}

// hasRecordedVerdict reports whether a test has finished, and its record says so.
func hasRecordedVerdict(u *unstructured.Unstructured) bool {
	var record runRecord
	err := json.Unmarshal([]byte(u.GetAnnotations()[v1alpha1.AnnotationRun]), &record)
	status, _ := u.Object["status"].(map[string]any)
	return err == nil && record.UID == u.GetUID() && status["verdict"] == string(record.Verdict)
}

// TrimFinished removes from a test for the cache what neither List nor package expiry reads. Finished tests accumulate,
// and one that was refused for its size is finished, too.
func TrimFinished(u *unstructured.Unstructured) {
	if !hasRecordedVerdict(u) {
		return
	}

	verdict, _, _ := unstructured.NestedString(u.Object, "status", "verdict")
	completion, _, _ := unstructured.NestedString(u.Object, "status", "completionTime")
	u.Object["spec"] = map[string]any{"network": testedNetwork(u)}
	u.Object["status"] = map[string]any{"verdict": verdict, "completionTime": completion}
	u.SetAnnotations(map[string]string{v1alpha1.AnnotationRun: u.GetAnnotations()[v1alpha1.AnnotationRun]})
}

// recordRun updates the record of a test. n is nil if the network does not exist.
func (r *Runner) recordRun(ctx context.Context, t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	old := recordOf(t)
	isWaiting := !hasBegun(t) && t.Status.Verdict == ""
	if isWaiting || old != nil && (old.UID != t.UID || old.Verdict == t.Status.Verdict) {
		return nil
	}

	record := runRecord{UID: t.UID, Test: testHash(t), Verdict: t.Status.Verdict}
	if tested := t.Status.Network; tested != nil && n != nil && tested.UID == n.UID {
		var err error
		if record.Network, err = r.testedChain(ctx, t); err != nil {
			return err
		}
	}
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return r.annotateTest(ctx, t, v1alpha1.AnnotationRun, string(text))
}

// annotateTest sets an annotation. The error is a conflict if t is outdated.
func (r *Runner) annotateTest(ctx context.Context, t *v1alpha1.PosTest, key, value string) error {
	u := stored.Reference(v1alpha1.TestKind, t)
	u.SetResourceVersion(t.ResourceVersion)
	patch := client.MergeFromWithOptions(u.DeepCopy(), client.MergeFromWithOptimisticLock{})
	u.SetAnnotations(map[string]string{key: value})
	if err := r.Client.Patch(ctx, u, patch, client.FieldOwner(resources.ManagedBy)); err != nil {
		return client.IgnoreNotFound(err)
	}

	t.ResourceVersion = u.GetResourceVersion()
	return nil
}

// testedChain returns the current id of a test's network; zero: it has no valid genesis.
func (r *Runner) testedChain(ctx context.Context, t *v1alpha1.PosTest) (types.Hash, error) {
	c := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: t.Namespace, Name: resources.GenesisName(t.Spec.Network)}
	if err := r.APIReader.Get(ctx, key, c); err != nil {
		return types.Hash{}, client.IgnoreNotFound(err)
	}

	if g, err := resources.ReadGenesis(c); err == nil {
		return g.Network(), nil
	}
	return types.Hash{}, nil
}

// finishRestored finishes the copy of a test that has begun. Its verdict is valid only for the same chain.
func (r *Runner) finishRestored(ctx context.Context, t *v1alpha1.PosTest, record *runRecord) error {
	id, err := r.testedChain(ctx, t)
	if err != nil {
		return err
	}

	verdict, outcome := restoredVerdict(record, id)
	status := newTestStatus(t)
	nettest.Restore(status, r.Clock.Now(), verdict, fmt.Sprintf(
		"this is a restored copy of a test that %s. To run it again, create it without the annotation %s",
		outcome, v1alpha1.AnnotationRun))
	return client.IgnoreNotFound(stored.ReplaceStatus(ctx, r.Client, v1alpha1.TestKind, t, status))
}
