package p2p

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Kind is the type of a message. It determines the link and the size limit.
type Kind uint8

// The kinds of messages.
const (
	KindProposal         Kind = iota + 1 // a types.Proposal
	KindVote                             // a types.Vote
	KindCandidate                        // a types.Candidate
	KindPass                             // a types.Pass
	KindRoundStatus                      // the sender's state of the current round
	KindRecords                          // gossip: new records of the sender's pool
	KindRecordsRequest                   // ids of records the sender lacks
	KindRecordsResponse                  // the response
	KindBlocksRequest                    // the height from which the sender needs blocks
	KindBlocksResponse                   // certified blocks
	KindStatus                           // the sender's height, head and available blocks
	KindSnapshotRequest                  // asks for a part of a state snapshot
	KindSnapshotResponse                 // the response
	KindNodeInfo                         // the sender's version and connections, for monitoring

	// Only networks with staking use the following kinds.

	KindSystemRecords // the system records of the proposal that follows
	KindEvidence      // evidence records that no block contains yet
	KindBlockNeeded   // the height of a block that the sender waits for
)

// LinkKind is one of the two links of a pair of validators.
type LinkKind uint8

// The two links.
const (
	VoteLink LinkKind = iota + 1 // consensus messages
	BulkLink                     // everything else
)

var linkKinds = [...]LinkKind{VoteLink, BulkLink}

// String returns "vote" or "bulk".
func (k LinkKind) String() string {
	switch k {
	case VoteLink:
		return "vote"
	case BulkLink:
		return "bulk"
	}
	return fmt.Sprintf("link kind %d", uint8(k))
}

// Sizes of payloads that several kinds share.
const (
	// maxSmallMessageBytes limits votes, passes, candidates and status messages. They have at most
	// 200 bytes now; the rest is for later versions.
	maxSmallMessageBytes = 1 << 10
	// maxIDListBytes is enough for the record ids of the largest block, a header and a signature:
	// about 1.6 MB.
	maxIDListBytes = 32*types.MaxBlockRecords + 64<<10
	// maxRecordListBytes is enough for the records of the largest block, each with a 4-byte length.
	maxRecordListBytes = types.MaxBlockBytes + 4*types.MaxBlockRecords + 64<<10
)

type kindInfo struct {
	name string
	link LinkKind
	max  int // size of the payload
}

var kindTable = [...]kindInfo{
	KindProposal:        {"proposal", VoteLink, maxIDListBytes},
	KindVote:            {"vote", VoteLink, maxSmallMessageBytes},
	KindCandidate:       {"candidate", VoteLink, maxSmallMessageBytes},
	KindPass:            {"pass", VoteLink, maxSmallMessageBytes},
	KindRoundStatus:     {"summary", VoteLink, 64 << 10}, // two votes of each of a hundred validators, several rounds
	KindRecords:         {"records", BulkLink, 1 << 20},  // gossip is sent in small batches
	KindRecordsRequest:  {"recordsWanted", BulkLink, maxIDListBytes},
	KindRecordsResponse: {"recordsFound", BulkLink, maxRecordListBytes},
	KindBlocksRequest:   {"blocksWanted", BulkLink, maxSmallMessageBytes},
	KindBlocksResponse:  {"blocksFound", BulkLink, 2 * maxRecordListBytes}, // a response may have as many bytes before the largest block
	KindStatus:          {"status", BulkLink, maxSmallMessageBytes},

	KindSnapshotRequest:  {"snapshotWanted", BulkLink, maxSmallMessageBytes},
	KindNodeInfo:         {"nodeInfo", BulkLink, 4 << 10},
	KindSnapshotResponse: {"snapshotFound", BulkLink, 1 << 20}, // the largest manifest or part of a snapshot has 600 kB

	KindSystemRecords: {"systemRecords", VoteLink, 2 * types.MaxSystemRecordBytes}, // signers, and some evidence
	KindEvidence:      {"evidence", VoteLink, 4 << 10},
	KindBlockNeeded:   {"blockNeeded", VoteLink, maxSmallMessageBytes},
}

// info returns the zero value for an unknown kind.
func (k Kind) info() kindInfo {
	if int(k) < len(kindTable) {
		return kindTable[k]
	}
	return kindInfo{}
}

// String returns the kind's name, such as "vote".
func (k Kind) String() string { return cmp.Or(k.info().name, fmt.Sprintf("kind %d", uint8(k))) }

// Link returns which link carries the kind; it is 0 for an unknown kind.
func (k Kind) Link() LinkKind { return k.info().link }

// MaxBytes returns how many bytes a payload of the kind may have at most.
func (k Kind) MaxBytes() int { return k.info().max }
