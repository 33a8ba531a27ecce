package conditions

// Reasons of issues. Those of the conditions' normal states are next to the checks.
const (
	// Blockers: Stalled is true.
	ReasonInvalidSpec         = "InvalidSpec"         // a builder rule does not compile, or a pod label is forbidden
	ReasonNameConflict        = "NameConflict"        // an object with this name does not belong to the network
	ReasonQuotaExceeded       = "QuotaExceeded"       // of the namespace
	ReasonObjectRejected      = "ObjectRejected"      // by the API server
	ReasonRolloutBlocked      = "RolloutBlocked"      // a restart or a hibernation
	ReasonStakeChangeBlocked  = "StakeChangeBlocked"  // even with all validators online
	ReasonStakeChangeRejected = "StakeChangeRejected" // by the chain
	ReasonStakeChangeFailed   = "StakeChangeFailed"   // no node accepts it
	ReasonGenesisMismatch     = "GenesisMismatch"     // the spec contradicts the genesis that an earlier network left

	ReasonSnapshotStalled = "SnapshotStalled" // the snapshot of spec.ledger.snapshot cannot be taken

	ReasonVolumeExpansionFailed = "VolumeExpansionFailed" // a volume stays smaller than the spec; its pod runs
	ReasonVolumeDeleted         = "VolumeDeleted"         // a claim remains only until its pod ends

	ReasonResetBlocked = "ResetBlocked" // by an unfinished snapshot, or by an object that does not go away

	ReasonDrainBlocked = "DrainBlocked" // at first, only the condition of this name is true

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
	ReasonPodStuck          = "PodStuck" // its kubelet does not act, but no Node shows a loss
	// ReasonUnsupportedProtocol means that the image does not implement the rules of the network.
	ReasonUnsupportedProtocol = "UnsupportedProtocol"

	// Something must be restored: Degraded is true, and so is Stalled unless a change is in progress.
	ReasonGenesisLost    = "GenesisLost"
	ReasonGenesisInvalid = "GenesisInvalid"
	ReasonAuthorityLost  = "AuthorityLost" // the key that signs stake changes
	ReasonKeysLost       = "KeysLost"
	ReasonKeysMismatch   = "KeysMismatch" // the Secret has other keys than the validator signs with
	ReasonChainLost      = "ChainLost"    // the nodes have begun the chain again with empty volumes

	// ReasonRegionsIgnored means that the program of a node does not know regions. The chain is healthy, so Degraded is
	// false. Ready is false, and Stalled is true unless a change is in progress.
	ReasonRegionsIgnored = "RegionsIgnored"
	// ReasonBandwidthIgnored is the same for bandwidths.
	ReasonBandwidthIgnored = "BandwidthIgnored"

	// Degraded is true.
	ReasonVolumeAtRisk           = "VolumeAtRisk"  // nothing holds up a drain of its host
	ReasonWrongIdentity          = "WrongIdentity" // another node responds at the address of a pod
	ReasonUnreachable            = "Unreachable"   // pods are ready, but do not respond to the operator
	ReasonChainStalled           = "ChainStalled"
	ReasonValidatorsInconsistent = "ValidatorsInconsistent" // they report blocks that no other node has
	ReasonValidatorsOffline      = "ValidatorsOffline"
	ReasonValidatorsDisconnected = "ValidatorsDisconnected" // they respond, but do not reach a quorum of their peers
	ReasonValidatorsBehind       = "ValidatorsBehind"
	ReasonValidatorsSilent       = "ValidatorsSilent"  // they follow the chain, but their votes do not arrive
	ReasonValidatorsAwaited      = "ValidatorsAwaited" // an epoch cannot end without their signatures
	ReasonFullNodesNotReady      = "FullNodesNotReady" // they are offline or have not caught up
	// ReasonOutOfSpace means that nodes reject records. It must not make Stalled true: a node reads a larger storage.size
	// late, so a deployment tool would fail the edit that repairs the network.
	ReasonOutOfSpace = "OutOfSpace"
)

// needsIntervention says of a reason whether waiting does not help. Without an entry, that is so for a blocker, and
// not for another issue. Stalled follows from it, and with that the health for deployment tools and the queue of tests.
var needsIntervention = map[string]bool{
	ReasonAPIServerError:     false,
	ReasonWaitingForSnapshot: false,

	ReasonGenesisLost:    true,
	ReasonGenesisInvalid: true,
	ReasonAuthorityLost:  true,
	ReasonKeysLost:       true,
	ReasonKeysMismatch:   true,
	ReasonChainLost:      true,
}

// lasting returns the issues that need intervention.
func lasting(issues []Issue, areBlockers bool) (out []Issue) {
	for _, i := range issues {
		if needs, isListed := needsIntervention[i.Reason]; needs || !isListed && areBlockers {
			out = append(out, i)
		}
	}

	return out
}
