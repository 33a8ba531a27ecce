package conditions

// Reasons of issues. Those of the conditions' normal states are next to the checks.
const (
	// Blockers: Stalled is true.
	ReasonInvalidSpec         = "InvalidSpec"         // a builder rule does not compile, or a pod label is forbidden
	ReasonNameConflict        = "NameConflict"        // an object with this name does not belong to the network
	ReasonQuotaExceeded       = "QuotaExceeded"       // of the namespace
	ReasonObjectRejected      = "ObjectRejected"      // by the API server
	ReasonRolloutBlocked      = "RolloutBlocked"      // see rollout.Step
	ReasonStakeChangeBlocked  = "StakeChangeBlocked"  // see rollout.Changes
	ReasonStakeChangeRejected = "StakeChangeRejected" // by the chain
	ReasonStakeChangeFailed   = "StakeChangeFailed"   // no node accepts it
	ReasonGenesisMismatch     = "GenesisMismatch"     // the spec contradicts the genesis that an earlier network left

	ReasonSnapshotStalled = "SnapshotStalled" // the snapshot of spec.ledger.snapshot cannot be taken

	ReasonVolumeExpansionFailed = "VolumeExpansionFailed" // a volume stays smaller than the spec; its pod runs

	// These blockers do not make Stalled true, because waiting helps.
	ReasonAPIServerError     = "APIServerError"
	ReasonWaitingForSnapshot = "WaitingForSnapshot" // of spec.ledger.snapshot

	// A pod does not run: Stalled and Degraded are true.
	ReasonImageUnavailable  = "ImageUnavailable"
	ReasonVolumeUnavailable = "VolumeUnavailable"
	ReasonUnschedulable     = "Unschedulable" // at first, Progressing is true instead of Stalled
	ReasonCrashing          = "Crashing"
	ReasonCannotStart       = "CannotStart"
	ReasonNodeLost          = "NodeLost"
	// ReasonUnsupportedProtocol means that the image does not implement the rules of the network.
	ReasonUnsupportedProtocol = "UnsupportedProtocol"

	// Degraded is true.
	ReasonGenesisLost            = "GenesisLost"
	ReasonGenesisInvalid         = "GenesisInvalid"
	ReasonAuthorityLost          = "AuthorityLost" // the key that signs stake changes
	ReasonKeysLost               = "KeysLost"
	ReasonKeysMismatch           = "KeysMismatch"  // the Secret has other keys than the validator signs with
	ReasonWrongIdentity          = "WrongIdentity" // another node responds at the address of a pod
	ReasonChainStalled           = "ChainStalled"
	ReasonValidatorsInconsistent = "ValidatorsInconsistent" // they report blocks that no other node has
	ReasonValidatorsOffline      = "ValidatorsOffline"
	ReasonValidatorsBehind       = "ValidatorsBehind"
	ReasonValidatorsAwaited      = "ValidatorsAwaited" // an epoch cannot end without their signatures
	ReasonFullNodesNotReady      = "FullNodesNotReady" // they are offline or have not caught up
)
