package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SnapshotKind is the kind of a PosSnapshot.
const SnapshotKind = "PosSnapshot"

// SnapshotDataKey is the key of the snapshot in its ConfigMap.
const SnapshotDataKey = "snapshot.json"

// SnapshotConfigMap returns the name of the ConfigMap with the content of a snapshot.
func SnapshotConfigMap(snapshot string) string { return "posnet-snapshot-" + snapshot }

// PosSnapshot saves the accounts of a network. A new network can start with them: see
// spec.ledger.snapshot of PosNetwork. It contains no keys, votes or blocks.
//
// If the ConfigMap posnet-snapshot-NAME exists when the PosSnapshot is created, its content is the
// snapshot. This allows importing a snapshot from another cluster or from a laptop.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/compare-options=IgnoreExtraneous"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:resource:path=possnapshots,singular=possnapshot,scope=Namespaced
// +kubebuilder:printcolumn:name="Network",type=string,JSONPath=`.spec.network`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Height",type=integer,JSONPath=`.status.height`
// +kubebuilder:printcolumn:name="Accounts",type=integer,JSONPath=`.status.accounts`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 50 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name: a snapshot's name is a DNS label of at most 50 characters: lower-case letters, digits and '-', beginning and ending with a letter or digit"
type PosSnapshot struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec names the network. It is immutable.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a snapshot is taken once and is immutable; create a new one with another name"
	Spec PosSnapshotSpec `json:"spec"`

	// status is the progress and the result. Until the operator writes it, observedGeneration is -1.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status PosSnapshotStatus `json:"status,omitzero"`
}

// PosSnapshotList is a list of snapshots.
//
// +kubebuilder:object:root=true
type PosSnapshotList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []PosSnapshot `json:"items"`
}

// PosSnapshotSpec names the network whose accounts are saved.
type PosSnapshotSpec struct {
	// network is the name of a PosNetwork in the same namespace.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=24
	Network string `json:"network"`
}

// PosSnapshotStatus describes the saved state.
type PosSnapshotStatus struct {
	// conditions lists Ready and Stalled, as kstatus expects. Ready is true when the snapshot can be used. Stalled
	// is true when it cannot be taken.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the generation of the spec that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration"`

	// networkID is the id of the network, which its signatures include.
	// +optional
	NetworkID string `json:"networkID,omitempty"`

	// height of the block after which the state was saved.
	// +optional
	Height int64 `json:"height,omitempty"`

	// hash of the block at this height.
	// +optional
	Hash string `json:"hash,omitempty"`

	// accounts is the number of accounts.
	// +optional
	Accounts int64 `json:"accounts,omitempty"`

	// accountsHash is the SHA-256 of the accounts. A restored ConfigMap must have the same accounts.
	// +optional
	AccountsHash string `json:"accountsHash,omitempty"`
}
