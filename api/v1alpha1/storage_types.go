package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
)

// Storage configures the volume of each validator.
type Storage struct {
	// size limits the data of each node that keeps all blocks, also on a laptop or on a larger disk. In a cluster, it is also
	// the size of the node's volume. It is at least 64Mi. A change restarts no node.
	// An increase expands existing volumes, if their storage class allows it.
	// Volumes never shrink: a decrease applies to new volumes, and to expansions that
	// have failed. A node with a full volume keeps its blocks, and waits for space.
	// +optional
	// +kubebuilder:default="10Gi"
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi')) >= 0",message="size must be a quantity of at least 64Mi, such as 1Gi"
	Size resource.Quantity `json:"size,omitzero"`

	// storageClassName is the class of new volumes. The default is that of the cluster. Existing volumes keep
	// their class, so use "kubectl posnet replace" to give a validator a new volume.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// keepBlocks is the number of newest blocks that each node keeps, or 0 for all. With another value, nodes
	// delete older blocks for good: their records have no proofs, and the chain cannot be verified from its genesis.
	// Such a value must be at least 1000, so that a node can catch up after some minutes of downtime. After an increase,
	// a node fetches the older blocks that its peers still have.
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=9007199254740991
	// +kubebuilder:validation:XValidation:rule="self == 0 || self >= 1000",message="keepBlocks must be 0, which keeps all blocks, or at least 1000"
	KeepBlocks *int64 `json:"keepBlocks,omitempty"`

	// whenDeleted determines whether volumes, keys and genesis are retained when the network is
	// deleted.
	// +optional
	// +kubebuilder:default=Retain
	WhenDeleted DeletionPolicy `json:"whenDeleted,omitempty"`
}

// StorageOverride replaces the fields of a Storage that are set.
type StorageOverride struct {
	// archive keeps all blocks, even if spec.storage.keepBlocks makes the other nodes prune. Its data grows
	// up to its size. Set it before they prune: pruned blocks are not restored.
	// +optional
	Archive bool `json:"archive,omitempty"`

	// size replaces spec.storage.size, at least 64Mi.
	// +optional
	Size *resource.Quantity `json:"size,omitempty"`
}

// DeletionPolicy determines whether the data of a deleted network is retained.
//
// +kubebuilder:validation:Enum=Retain;Delete
type DeletionPolicy string

// The deletion policies.
const (
	// RetainVolumes retains volumes, keys and genesis. A new network with the same name continues
	// the chain.
	RetainVolumes DeletionPolicy = "Retain"

	// DeleteVolumes deletes all data.
	DeleteVolumes DeletionPolicy = "Delete"
)
