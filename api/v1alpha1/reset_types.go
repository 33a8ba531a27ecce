package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Reset requests a new chain.
type Reset struct {
	// networkId is the id of the chain to delete. Copy it from status.networkId. Any other value deletes nothing.
	// +required
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{64}$')",message="networkId must be 64 hex digits: copy it from status.networkId"
	NetworkID string `json:"networkId"`

	// snapshot is the name of a PosSnapshot in the same namespace. The new chain starts with exactly its accounts,
	// instead of those of ledger.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=50
	Snapshot string `json:"snapshot,omitempty"`

	// afterSnapshot is the name of a PosSnapshot in the same namespace. The reset waits until that snapshot exists and has
	// saved the chain, so that one commit can contain both. If the chain has grown since, the reset accepts only a recent
	// snapshot. It must be saved at most a minute before the request, and within the last 15 minutes.
	// After the reset, the ConfigMap with the accounts stays even if the PosSnapshot is deleted.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=50
	AfterSnapshot string `json:"afterSnapshot,omitempty"`
}

// ResetState is how far a reset has got.
// +kubebuilder:validation:Enum=Waiting;Running;Complete;Ignored
type ResetState string

// The states of a reset.
const (
	ResetWaiting  ResetState = "Waiting"
	ResetRunning  ResetState = "Running"
	ResetComplete ResetState = "Complete"
	ResetIgnored  ResetState = "Ignored"
)

// ResetStatus is the state of the request in spec.reset.
type ResetStatus struct {
	// networkId is the id in the request.
	// +required
	// +kubebuilder:validation:MaxLength=64
	NetworkID string `json:"networkId"`

	// state is the progress of the reset. While it is Waiting, nothing is deleted, and you can still remove the request.
	// It is Running while the operator deletes the chain, and then Complete. Ignored means that the id names no chain of this network.
	// +required
	State ResetState `json:"state"`

	// message explains the state. The condition Progressing says what a reset waits for.
	// +optional
	Message string `json:"message,omitempty"`

	// deadline is when the operator removes a waiting request of "kubectl posnet reset" or of the nightly Job. A request
	// from a manifest has none.
	// +optional
	Deadline *metav1.Time `json:"deadline,omitempty"`
}
