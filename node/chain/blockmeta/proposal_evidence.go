package blockmeta

// KeyProposalEvidence is the key prefix of two conflicting proposals, as JSON. Height, round and validator
// follow it. Conflicting votes are under KeyEvidence.
const KeyProposalEvidence = 'q'
