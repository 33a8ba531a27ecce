package testdriver

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/speclimits"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/fieldmanager"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/nettest"
)

// editManagerPrefix begins the name of the temporary field manager of an edit.
const editManagerPrefix = "posnet-test-"

// maxEditors limits the field managers in a verdict. More rarely write in the same second.
const maxEditors = 3

// editNetwork applies the edit of the current step, and records it in status. It can be repeated.
func (r *Runner) editNetwork(ctx context.Context, n *Network, status *v1alpha1.PosTestStatus) error {
	before := stored.Kind(v1alpha1.Kind) // the cache has no field managers
	err := r.APIReader.Get(ctx, client.ObjectKeyFromObject(n.PosNetwork), before)
	if err != nil || before.GetUID() != n.PosNetwork.UID {
		return client.IgnoreNotFound(err)
	}

	edit := stored.Reference(v1alpha1.Kind, before)
	edit.SetResourceVersion(before.GetResourceVersion())
	if err := manifest.MergeFields(edit.Object, n.Test.orders.Edit); err != nil {
		return err
	}

	generation, err := r.previewEdit(ctx, n, edit)
	if err != nil {
		return err
	}
	if generation > status.Network.Generation+1 {
		nettest.Abort(status, r.Clock.Now(), nettest.DescribeEdit(n.PosNetwork.Name, lastEditors(before, status)))
		return nil
	}

	after, err := r.applyEdit(ctx, n.Test, edit)
	if err != nil {
		return err
	}
	if err := r.restoreManagers(ctx, before, after); err != nil {
		return err
	}

	nettest.RecordEdit(status, after.GetGeneration())
	return nil
}

// findEditors returns the managers that have edited a network since its test has last seen it. That takes a request only
// after an edit. If it fails, the verdict names no manager.
func (r *Runner) findEditors(ctx context.Context, n *Network) []string {
	status := &n.Test.Status
	if status.Network == nil || n.PosNetwork.Generation <= status.Network.Generation {
		return nil
	}

	live := stored.Metadata(v1alpha1.Kind) // the cache has no field managers
	if err := r.APIReader.Get(ctx, client.ObjectKeyFromObject(n.PosNetwork), live); err != nil {
		return nil
	}
	return lastEditors(live, status)
}

func lastEditors(network metav1.Object, status *v1alpha1.PosTestStatus) []string {
	if status.StartTime == nil {
		return nil
	}

	others := slices.DeleteFunc(network.GetManagedFields(), isTestManager)
	editors := fieldmanager.LastEditors(others, status.StartTime.Time)
	return editors[:min(len(editors), maxEditors)]
}

func isTestManager(m metav1.ManagedFieldsEntry) bool {
	return strings.HasPrefix(m.Manager, editManagerPrefix)
}

// findRejectedEdit returns why the cluster would reject an edit of the test; empty: no reason is known.
func (r *Runner) findRejectedEdit(ctx context.Context, n *Network) string {
	edits := stored.Reference(v1alpha1.Kind, n.PosNetwork)
	for _, step := range n.Test.Spec.Steps {
		if step.Apply == nil {
			continue
		}

		err := manifest.MergeFields(edits.Object, step.Apply.Raw)
		if err == nil {
			_, err = r.previewEdit(ctx, n, edits)
		}
		if isRejection(err) {
			return fmt.Sprintf("step %q: the edit was rejected: %v", step.Name, err)
		}
		if err != nil {
			break // the step tries again
		}
	}
	return ""
}

// previewEdit validates an edit with a dry run, and returns the generation that would result.
func (r *Runner) previewEdit(
	ctx context.Context, n *Network, edit *unstructured.Unstructured,
) (int64, error) {
	u, err := r.applyEdit(ctx, n.Test, edit, metav1.DryRunAll)
	if err != nil {
		return 0, err
	}

	// Without the webhook, the API server accepts an invalid spec, with which no later test could begin.
	edited, errs := stored.Decode[v1alpha1.PosNetwork](u)
	if exceeded := speclimits.Check(&edited.Spec, speclimits.Baseline(n.PosNetwork)); len(exceeded) > 0 {
		errs = exceeded
	} else {
		errs = append(errs, speccheck.Spec(&edited.Spec, r.ForbiddenLabels)...)
	}

	if errs = slices.DeleteFunc(errs, n.IsAccepted); len(errs) > 0 {
		return 0, statustext.Invalid(u, errs)
	}
	return u.GetGeneration(), nil
}

// applyEdit returns the edited network.
func (r *Runner) applyEdit(
	ctx context.Context, t *Test, edit *unstructured.Unstructured, dryRun ...string,
) (*unstructured.Unstructured, error) {
	manager := editManagerPrefix + string(t.UID)
	if manifest.ContainsNull(edit.Object["spec"]) {
		return r.patchEdit(ctx, edit, &client.PatchOptions{FieldManager: manager, DryRun: dryRun})
	}

	u := edit.DeepCopy()
	options := &client.ApplyOptions{FieldManager: manager, DryRun: dryRun, Force: new(true)}
	return u, r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), options)
}

// patchEdit makes an edit that removes a field, such as "bandwidth: null". Server-side apply rejects null, and cannot
// remove a field of another manager.
func (r *Runner) patchEdit(
	ctx context.Context, edit *unstructured.Unstructured, options *client.PatchOptions,
) (*unstructured.Unstructured, error) {
	live := stored.Kind(v1alpha1.Kind)
	if err := r.APIReader.Get(ctx, client.ObjectKeyFromObject(edit), live); err != nil {
		return nil, err
	}
	live.SetResourceVersion(cmp.Or(edit.GetResourceVersion(), live.GetResourceVersion()))

	changes, _ := json.Marshal(edit.Object["spec"]) // it was decoded from JSON
	u := live.DeepCopy()
	if err := manifest.MergeFields(u.Object, changes); err != nil {
		return nil, err
	}

	return u, r.Client.Patch(ctx, u, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), options)
}

// restoreManagers returns the edited fields to their previous managers, and removes the managers of all tests.
// Otherwise the user's next server-side apply would conflict, and could not remove an edited validator.
func (r *Runner) restoreManagers(ctx context.Context, before, after *unstructured.Unstructured) error {
	managers := slices.DeleteFunc(before.GetManagedFields(), isTestManager)
	if len(managers) == 0 {
		managers = []metav1.ManagedFieldsEntry{{}} // the API server ignores an empty list
	}

	restored := after.DeepCopy()
	restored.SetManagedFields(managers)
	patch := client.MergeFromWithOptions(after, client.MergeFromWithOptimisticLock{})
	return r.Client.Patch(ctx, restored, patch, client.FieldOwner(resources.ManagedBy))
}
