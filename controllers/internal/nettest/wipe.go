package nettest

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/control/converge"
)

// wipeVolumes deletes the volume claims of the current step, and records in status those that are gone.
func (r *Runner) wipeVolumes(ctx context.Context, n *Network, status *v1alpha1.PosTestStatus) error {
	for _, name := range n.Test.orders.Wipe {
		// A deletion cannot be reverted. If the pod does not stop, the test ends and the data remains.
		if !n.isScaledDown(name) {
			continue
		}

		if claim := n.Claims[name]; claim != nil {
			if err := r.Applier.Delete(ctx, claim); err != nil {
				return err
			}
			continue
		}

		key := client.ObjectKey{Namespace: n.PosNetwork.Namespace, Name: resources.ClaimName(n.PosNetwork.Name, name)}
		switch err := r.APIReader.Get(ctx, key, &corev1.PersistentVolumeClaim{}); { // the cache may lack a claim
		case apierrors.IsNotFound(err):
			testrun.RecordWipe(status, name)
		case err != nil:
			return err
		}
	}
	return nil
}

// findUnsafeWipe returns why the test must end before one of its remaining wipes; empty: it may continue.
//
// A wipe takes a missing pod as proof that the process has ended. On a lost host, the pod disappears without that: a user
// deletes it by force, or Kubernetes does after the deletion of the Node.
func (n *Network) findUnsafeWipe() string {
	if !hasBegun(n.Test.PosTest) {
		return ""
	}

	names := slices.Clone(n.Test.orders.Wipe)
	steps := n.Test.Spec.Steps
	for _, later := range steps[min(len(n.Test.Status.Steps), len(steps)):] {
		names = append(names, later.Wipe...)
	}

	for _, name := range names {
		pod := n.Pods[name]
		if pod != nil && (conditions.IsNodeLost(pod) || converge.IsDeletionOverdue(pod.DeletionTimestamp, n.Now)) {
			return fmt.Sprintf("the data of %s was not deleted: host %s does not respond, and %[1]s may still run and vote there",
				name, pod.Spec.NodeName)
		}
	}
	return ""
}
