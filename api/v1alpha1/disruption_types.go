package v1alpha1

// Disruption limits the effect of rollouts, stake changes and evictions.
type Disruption struct {
	// allowQuorumLoss allows rollouts, stake changes and evictions to pause the chain if that is inevitable. For
	// example, the chain must pause to restart a validator that holds a third of the stake or more.
	// +optional
	// +kubebuilder:default=true
	AllowQuorumLoss *bool `json:"allowQuorumLoss,omitempty"`

	// allowDestructiveTests allows two harmful faults in a cluster: wipe deletes a validator's data, and
	// equivocate leaves evidence against it. With staking, equivocate also gets it slashed and banned. If the
	// network slashes downtime, all faults require this setting.
	// +optional
	AllowDestructiveTests bool `json:"allowDestructiveTests,omitempty"`

	// minReadySeconds is how long a restarted node must be ready without a break before a rollout
	// restarts the next one. By default, a rollout does not wait. It has no effect on a laptop.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=86400
	MinReadySeconds int32 `json:"minReadySeconds,omitempty"`

	// replaceOnDrain lets the operator move nodes with local volumes off a host that is cordoned or drained.
	// They get empty volumes, one at a time, and fetch the chain. The drain waits for that.
	// If the field is unset, the operator's default applies. Normally, the operator then moves no node, and a drain waits only
	// for a local volume with the last copy of some blocks. With false, the drain does not wait for such a volume either.
	// It has no effect on a laptop.
	// +optional
	ReplaceOnDrain *bool `json:"replaceOnDrain,omitempty"`

	// podDisruptionBudgets makes evictions wait if they would pause the chain. With false, they never wait. The default is true,
	// unless the operator is set up to create no budgets at all. It has no effect on a laptop.
	// +optional
	PodDisruptionBudgets *bool `json:"podDisruptionBudgets,omitempty"`
}
