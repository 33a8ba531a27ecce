package message

// Quorum is who can vote for the next block, as far as this node knows. It includes the effects of ordered faults.
type Quorum struct {
	Stake    uint64      `json:"stake"`              // of the validators that can vote
	Excluded []Exclusion `json:"excluded,omitempty"` // the other validators with stake
	// Outlook is absent if this node cannot tell what a further failure would do, and if the chain is halted.
	Outlook Outlook `json:"outlook,omitempty"`
}

// Exclusion is why a validator cannot vote.
type Exclusion struct {
	Name   string          `json:"name"`
	Reason ExclusionReason `json:"reason"`
}

// ExclusionReason is the kind of an Exclusion. Later releases can add more.
type ExclusionReason string

// The reasons of an Exclusion.
const (
	ExcludedOffline     ExclusionReason = "offline"     // it is stopped, or not connected to this node for another reason than a fault
	ExcludedSuspended   ExclusionReason = "suspended"   // double-sign protection holds it back
	ExcludedWithholding ExclusionReason = "withholding" // a fault keeps it from voting
	ExcludedBehind      ExclusionReason = "behind"      // it has lacked blocks of this node for several seconds
	ExcludedSilent      ExclusionReason = "silent"      // it has the blocks, but its votes do not arrive
	ExcludedIsolated    ExclusionReason = "isolated"    // a fault drops too many of its messages
)

// Outlook is what the failure of one more validator would do.
type Outlook string

// The outlooks of a Quorum.
const (
	OutlookSpare Outlook = "spare" // the chain continues without any one validator
	OutlookTight Outlook = "tight" // the chain needs a certain validator
)
