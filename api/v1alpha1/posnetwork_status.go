package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MaxWinners is the number of blocks in status.winners.
const MaxWinners = 10

// PosNetworkStatus is the last observed state of a network.
type PosNetworkStatus struct {
	// phase summarizes the conditions in one word.
	// +optional
	Phase Phase `json:"phase,omitempty"`

	// conditions lists Ready, Progressing, Stalled, Degraded, QuorumLost, Diverged, StorageLow, StakeConcentrated
	// and LotteryFair. Staking adds ValidatorJailed and ValidatorBanned, and replaceOnDrain or a blocked drain adds DrainBlocked.
	// Restored, retained or lost blocks add ChainLost.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the generation of the spec that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration"`

	// lastHeartbeatTime is when the operator last confirmed this status. The operator renews it at least every 15 seconds,
	// unless the network is hibernated. After 30 seconds, the status may be outdated.
	// +optional
	LastHeartbeatTime *metav1.Time `json:"lastHeartbeatTime,omitempty"`

	// networkId is the hash of the genesis.
	// +optional
	NetworkID string `json:"networkId,omitempty"`

	// protocolVersion is the version of the rules in the genesis. It is absent for version 0.
	// +optional
	ProtocolVersion int32 `json:"protocolVersion,omitempty"`

	// height of the newest committed block. 0 is the genesis.
	// +optional
	Height int64 `json:"height"`

	// headHash is the hash of the newest committed block.
	// +optional
	HeadHash string `json:"headHash,omitempty"`

	// headTime is the time of the newest committed block, in seconds.
	// +optional
	HeadTime *metav1.Time `json:"headTime,omitempty"`

	// totalStake is the stake of all validators.
	// +optional
	TotalStake int64 `json:"totalStake"`

	// onlineStake is the stake of the validators that are online, and neither behind nor silent.
	// +optional
	OnlineStake int64 `json:"onlineStake"`

	// faultMargin is the stake that can go offline without loss of the quorum.
	// +optional
	FaultMargin int64 `json:"faultMargin"`

	// validators is the number of validators, including replicas, without full nodes.
	// +optional
	Validators int32 `json:"validators"`

	// readyValidators is the number of validators that are online and have caught up, and are neither
	// jailed nor banned.
	// +optional
	ReadyValidators int32 `json:"readyValidators"`

	// fullNodes is the number of full nodes, including replicas.
	// +optional
	FullNodes int32 `json:"fullNodes,omitempty"`

	// readyFullNodes is the number of full nodes that are online and have caught up.
	// +optional
	ReadyFullNodes int32 `json:"readyFullNodes,omitempty"`

	// winners lists who won the last ten blocks, newest first.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	Winners []Winner `json:"winners,omitempty"`

	// validatorStatuses are the last observed states of the validators and full nodes.
	// +optional
	// +listType=map
	// +listMapKey=name
	ValidatorStatuses []ValidatorStatus `json:"validatorStatuses,omitempty"`

	// evidence is the number of equivocations by all validators, including former ones.
	// +optional
	Evidence int64 `json:"evidence"`

	// fairness is the audit of the draws so far.
	// +optional
	Fairness *Fairness `json:"fairness,omitempty"`

	// staking sums up the tokens of all validators on a network with staking.
	// +optional
	Staking *StakingStatus `json:"staking,omitempty"`

	// faults lists the faults from "kubectl posnet fault" that have not ended.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	Faults []FaultStatus `json:"faults,omitempty"`

	// mining is the state of "kubectl posnet mine" while that command runs.
	// +optional
	Mining *MiningStatus `json:"mining,omitempty"`

	// endpoints are the addresses of the network.
	// +optional
	Endpoints Endpoints `json:"endpoints,omitzero"`

	// reset is the state of the request in spec.reset.
	// +optional
	Reset *ResetStatus `json:"reset,omitempty"`

	// discardedChains lists the last 32 chains that resets have deleted, each by the first 16 digits of its id. If you restore
	// one of them from a backup, the old request in spec.reset does not delete it again.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	DiscardedChains []string `json:"discardedChains,omitempty"`

	// accepted describes the last spec that was within the operator's limits. If a network already exceeded a limit when the
	// operator introduced it, the network keeps running, but an edit must not exceed the limit further.
	// +optional
	Accepted *AcceptedSpec `json:"accepted,omitempty"`
}

// AcceptedSpec is what the operator's limits measure of a spec.
type AcceptedSpec struct {
	// memoryBytes estimates how much of the operator's memory the templates, the Service and the NetworkPolicy can take.
	// +optional
	MemoryBytes int64 `json:"memoryBytes"`

	// unrestrictedAnnotations lists the annotations that the Pod Security level restricted forbids.
	// +optional
	// +listType=atomic
	UnrestrictedAnnotations []string `json:"unrestrictedAnnotations,omitempty"`
}

// MiningState is how far a request to mine has got.
// +kubebuilder:validation:Enum=Running;Succeeded;Failed
type MiningState string

// The states of a request to mine.
const (
	MiningRunning   MiningState = "Running"
	MiningSucceeded MiningState = "Succeeded"
	MiningFailed    MiningState = "Failed"
)

// MiningStatus is the state of the request in the annotation posnet.dev/mine.
type MiningStatus struct {
	// id identifies the request.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id,omitempty"`

	// state is the progress of the request. It is Running until all online nodes have the blocks, and then Succeeded.
	// After an error, it is Failed.
	// +required
	State MiningState `json:"state"`

	// targetHeight is the height of the last requested block.
	// +optional
	// +kubebuilder:validation:Minimum=0
	TargetHeight int64 `json:"targetHeight,omitempty"`

	// height is the current height of the chain, at most targetHeight.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Height int64 `json:"height,omitempty"`

	// message says why the request has failed.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}

// FaultState is how far a fault has got.
// +kubebuilder:validation:Enum=Pending;Active;Rejected;Ending
type FaultState string

// The states of a fault.
const (
	FaultPending  FaultState = "Pending"  // a node has not confirmed it
	FaultActive   FaultState = "Active"   // all nodes that run have confirmed it
	FaultRejected FaultState = "Rejected" // it is not applied
	FaultEnding   FaultState = "Ending"   // it is withdrawn, but a node still has it
)

// FaultStatus is the state of a fault of a running network.
type FaultStatus struct {
	// fault is the arguments of the command, such as "delay 200ms dave".
	Fault string `json:"fault"`

	// until is the time at which the fault ends.
	// +optional
	Until metav1.Time `json:"until,omitzero"`

	// state is the progress of the fault. It is Active once all running nodes have confirmed it.
	State FaultState `json:"state"`

	// message says what to expect of an active fault, or why it is not active.
	// +optional
	Message string `json:"message,omitempty"`

	// gap explains why the fault was interrupted after the nodes had confirmed it. The message repeats this text.
	// +optional
	Gap string `json:"gap,omitempty"`

	// renewTime is when the operator last renewed the fault, rounded down to ten seconds.
	// +optional
	RenewTime metav1.Time `json:"renewTime,omitzero"`

	// awaitsEvidence is true while no node has evidence against a validator that this fault makes equivocate.
	// +optional
	AwaitsEvidence bool `json:"awaitsEvidence,omitempty"`
}

// Winner is the winner of a block.
type Winner struct {
	// height of the block.
	Height int64 `json:"height"`

	// round in which the block was committed, starting at 0.
	Round int64 `json:"round"`

	// validator or guest that won.
	Validator string `json:"validator"`

	// hash of the block.
	Hash string `json:"hash"`

	// time of the block, in seconds.
	Time metav1.Time `json:"time"`

	// records is the number of records in the block.
	Records int64 `json:"records"`
}

// ValidatorStatus is the last observed state of a validator or full node.
type ValidatorStatus struct {
	// name of the validator or replica.
	Name string `json:"name"`

	// address of the client API, host:port.
	// +optional
	Address string `json:"address,omitempty"`

	// region of the node, by the spec. The condition Ready says whether all nodes apply it.
	// +optional
	Region string `json:"region,omitempty"`

	// bandwidth of the node, by the spec. The condition Ready says whether all nodes apply theirs.
	// +optional
	Bandwidth string `json:"bandwidth,omitempty"`

	// host is the machine (a Node of Kubernetes) on which the node runs, or has last run. A local volume stays there.
	// +optional
	Host string `json:"host,omitempty"`

	// fullNode is true if the node has no stake, neither in the spec nor on the chain.
	// +optional
	FullNode bool `json:"fullNode,omitempty"`

	// stake is the stake that the spec asks for.
	// +optional
	Stake int64 `json:"stake"`

	// effectiveStake is the stake on the chain at the current height.
	// +optional
	EffectiveStake int64 `json:"effectiveStake"`

	// drawFrom is the height from which a new validator can propose blocks. It is absent once the chain has reached it.
	// +optional
	DrawFrom int64 `json:"drawFrom,omitempty"`

	// online is true if the node responds.
	// +optional
	Online bool `json:"online"`

	// starting is true from the time that a change stops or creates the node's pod until the new pod votes and is ready.
	// Meanwhile the network is Progressing. The field also becomes false after an error, or if the node replays no block
	// for ten minutes.
	// +optional
	Starting bool `json:"starting,omitempty"`

	// moving is true while the operator moves the node off a draining host. It begins at least ten seconds before the
	// volume is deleted, so that a command that deletes another volume can wait.
	// +optional
	Moving bool `json:"moving,omitempty"`

	// version of the node's program, as the node last reported it.
	// +optional
	Version string `json:"version,omitempty"`

	// image of the node's current pod.
	// +optional
	Image string `json:"image,omitempty"`

	// voting is true if the node has caught up and signs votes. A node with a new volume responds before it votes.
	// +optional
	Voting bool `json:"voting,omitempty"`

	// absence says why the peers of a validator that is online do not count it: it stays Behind, or it is Silent.
	// +optional
	Absence Absence `json:"absence,omitempty"`

	// cannotRestart says why a new pod of the node would not start, such as a lost key. The operator then protects
	// the running pod from rollouts, evictions and hibernation.
	// +optional
	CannotRestart string `json:"cannotRestart,omitempty"`

	// height of its newest block.
	// +optional
	Height int64 `json:"height"`

	// oldestBlock is the height of the oldest block that it stores. It is 1 if the node has the whole chain.
	// +optional
	OldestBlock int64 `json:"oldestBlock,omitempty"`

	// executedFrom is the height of the oldest block that it stores with its events, as the node last reported it. Older
	// blocks are backfilled. It is absent until the node has responded.
	// +optional
	ExecutedFrom int64 `json:"executedFrom,omitempty"`

	// backfill reports whether the node fetches older blocks: Active, Idle, Blocked, or NoSpace if its volume holds no more.
	// It is absent if the node is offline, or does not report it.
	// +optional
	Backfill string `json:"backfill,omitempty"`

	// backfillObstacle is the reason that the node reports while backfill is Blocked.
	// +optional
	BackfillObstacle string `json:"backfillObstacle,omitempty"`

	// drawn is the number of heights at which the validator was drawn first.
	// +optional
	Drawn int64 `json:"drawn"`

	// won is the number of blocks that it won.
	// +optional
	Won int64 `json:"won"`

	// missed is the number of heights at which it was drawn, but another one won.
	// +optional
	Missed int64 `json:"missed"`

	// evidence is the number of its equivocations.
	// +optional
	Evidence int64 `json:"evidence"`

	// staking describes its pool on a network with staking.
	// +optional
	Staking ValidatorStaking `json:"staking,omitzero"`
}

// Absence is why a validator that is online does not count towards a quorum.
type Absence string

// The absences of a validator.
const (
	AbsenceBehind Absence = "Behind" // it does not get or store the newest blocks
	AbsenceSilent Absence = "Silent" // its votes do not arrive
)

// Fairness is the audit of the draws so far.
type Fairness struct {
	// draws is the number of audited draws.
	// +optional
	Draws int64 `json:"draws"`

	// pValue is the p-value of the goodness-of-fit test, a decimal number from 0 to 1 such as "0.53". It is empty
	// if there are too few draws.
	// +optional
	PValue string `json:"pValue,omitempty"`

	// fair is true if all draws were verified and match the stakes.
	// +optional
	Fair bool `json:"fair"`
}

// Endpoints are the addresses of a network.
type Endpoints struct {
	// api is the websocket URL of the client API.
	// +optional
	API string `json:"api,omitempty"`

	// console is the host:port of the line console.
	// +optional
	Console string `json:"console,omitempty"`

	// configMap is the name of a ConfigMap for envFrom. It has POSNET_URL and POSNET_URLS with the URL of the API, and
	// POSNET_NETWORK_ID with the id of the chain behind it. The field is absent if the operator could not create it.
	// +optional
	ConfigMap string `json:"configMap,omitempty"`
}
