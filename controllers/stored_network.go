package controllers

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/internal/control/reset"
)

// storedNetwork is a PosNetwork as the API server has it. It is read-only.
type storedNetwork struct {
	decoded      *v1alpha1.PosNetwork
	decodeErrors field.ErrorList // of the values that decoded lacks
	// isStatusExact is false if the stored status lacks a field, or has a value that decoded lacks.
	isStatusExact bool
	resetOwners   reset.Owners
	// versions are that of decoded and, after a write of its status, the one before, which the cache may still show.
	versions []string
}

func decodeNetwork(u *unstructured.Unstructured) storedNetwork {
	resetOwners := reset.ReadOwners(u.GetManagedFields())
	u.SetManagedFields(nil)
	n, decodeErrors := stored.Decode[v1alpha1.PosNetwork](u)

	return storedNetwork{
		decoded: n, decodeErrors: decodeErrors, resetOwners: resetOwners,
		isStatusExact: stored.HasStatus(u, n.Status), versions: []string{n.ResourceVersion},
	}
}

func (n storedNetwork) hasStatus(s v1alpha1.PosNetworkStatus) bool {
	hasHeight := s.Height == n.decoded.Status.Height // which mostly saves the slow comparison

	return n.isStatusExact && hasHeight && health.IsSameStatus(s, n.decoded.Status)
}

// withStatusOf returns the network after a write of its status.
func (n storedNetwork) withStatusOf(written *v1alpha1.PosNetwork) storedNetwork {
	n.versions = []string{written.ResourceVersion, n.decoded.ResourceVersion}
	n.decoded = new(*n.decoded)
	n.decoded.ResourceVersion = written.ResourceVersion
	n.decoded.Status = *written.Status.DeepCopy()
	n.isStatusExact = true

	return n
}

// readNetwork asks the API server, unless the last reconcile has read or written the version that the cache shows.
//
// The cache has only the metadata of networks. Nearly all of their updates are the operator's own writes of a status,
// and to decode those again would take a quarter of its time.
func (r *Reconciler) readNetwork(ctx context.Context, name client.ObjectKey) (storedNetwork, error) {
	cached := stored.Metadata(v1alpha1.Kind)
	if err := r.client.Get(ctx, name, cached); err != nil {
		return storedNetwork{}, err
	}
	if h := r.findHistory(name); h != nil && slices.Contains(h.stored.versions, cached.ResourceVersion) {
		return h.stored, nil
	}

	u := stored.Kind(v1alpha1.Kind)
	if err := r.apiReader.Get(ctx, name, u); err != nil {
		return storedNetwork{}, err
	}

	return decodeNetwork(u), nil
}

// noteFailedRead does what cannot wait for a retry: pods that end meanwhile must still count as having run.
func (r *Reconciler) noteFailedRead(ctx context.Context, name client.ObjectKey) {
	h := r.findHistory(name)
	if h == nil {
		return
	}

	r.heartbeats.planAfter(name, h.status.LastHeartbeat, r.clock.Now())
	if cluster, err := readCluster(ctx, r.client, h.stored.decoded); err == nil {
		h.chain.ObservePods(cluster.view())
	} else {
		h.chain = lifecycle.ChainHistory{}
	}
}
