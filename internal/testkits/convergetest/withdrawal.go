package convergetest

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/reset"
)

// withdrawRequests lets two requests of a command reach their deadlines on a paused network. The operator must withdraw
// the first. A manifest takes over the second at the last moment, so that one must reset the network once it resumes.
func (w *world) withdrawRequests() {
	w.user.togglePause()
	w.requestByCommand()
	w.await(func() bool { return w.manifest.Spec.Reset == nil && w.status.Reset == nil })

	w.wait(w.requestByCommand())
	w.requestAs(metav1.ManagedFieldsEntry{Manager: "helm", Operation: metav1.ManagedFieldsOperationApply})
	w.wait(2 * maxLag)
	if w.manifest.Spec.Reset == nil {
		w.violate(11, "the request of a manifest is withdrawn")
	}

	w.user.togglePause()
	w.await(w.resets.isComplete)
}

// requestByCommand backdates its request, which saves most of the wait. It returns the time until the deadline.
func (w *world) requestByCommand() second {
	const remaining = 3 * maxLag

	writtenAt := (w.now + remaining - second(reset.CommandTimeout/time.Second)).timestamp()
	w.requestAs(metav1.ManagedFieldsEntry{Manager: "posnet", Operation: metav1.ManagedFieldsOperationUpdate, Time: &writtenAt})

	return remaining
}

// requestAs sets spec.reset and its owner, because memcluster does not maintain the managed fields.
func (w *world) requestAs(owner metav1.ManagedFieldsEntry) {
	owner.FieldsV1 = metav1.NewFieldsV1(`{"f:spec":{"f:reset":{"f:networkId":{}}}}`)

	next := w.network().DeepCopy()
	next.Spec.Reset = &v1alpha1.Reset{NetworkID: w.chain.id.String()}
	next.ManagedFields = []metav1.ManagedFieldsEntry{owner}
	w.api.update(next)
	w.user.noteEdit("request by " + owner.Manager)
}
