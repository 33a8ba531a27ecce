package testdriver

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/nettest"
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
			nettest.RecordWipe(status, name)
		case err != nil:
			return err
		}
	}
	return nil
}
