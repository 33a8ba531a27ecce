package message

import (
	"encoding/json"
	"time"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// Status is the response of op status: the state of the node and its chain.
type Status struct {
	Name      string          `json:"name"` // of this validator
	Key       types.PublicKey `json:"key"`
	Network   string          `json:"network"`   // the network's name
	NetworkID types.Hash      `json:"networkId"` // hash of the genesis
	Version   string          `json:"version"`   // of the program

	Height         uint64     `json:"height"`   // of the newest block; 0 is genesis
	HeadHash       types.Hash `json:"headHash"` // at height 0, the id of the network
	HeadTime       Timestamp  `json:"headTime"` // null at height 0
	EarliestHeight uint64     `json:"oldest"`   // height of the oldest available block: 1 if no block was pruned
	Round          uint32     `json:"round"`    // of the next height
	Step           string     `json:"step"`     // "idle", "propose", "prevote", "precommit", …
	Voting         bool       `json:"voting"`   // false after the node lost its disk

	Ready          bool   `json:"ready"`
	NotReadyReason string `json:"notReady,omitempty"` // one sentence

	Peers       int    `json:"peers"`      // connected
	PoolSize    int    `json:"poolSize"`   // records that the next block could include
	PoolBytes   int    `json:"poolBytes"`  // encoded size
	PoolQueued  int    `json:"poolQueued"` // records that wait for a lower nonce of their signer
	BuilderRule string `json:"rule"`       // this node's builder rule

	Disk Disk `json:"disk,omitzero"` // volume of the data directory; absent if the data is in memory

	Validators  int    `json:"validators"` // of the next height
	TotalStake  uint64 `json:"totalStake"`
	OnlineStake uint64 `json:"onlineStake"` // of connected validators, including this node
	Guests      int    `json:"guests"`      // in the draw of the next height
	Evidence    int    `json:"evidence"`    // number of stored pieces
	// Withholding is the names of validators that announced a candidate for the next height but did
	// not propose a block in their turn.
	Withholding []string `json:"withholding,omitempty"`
	// EmptyRounds is true while the validators repeat rounds in which none of them has a block. The next block ends that.
	EmptyRounds bool `json:"emptyRounds,omitempty"`

	Totals Totals         `json:"totals"`
	Params genesis.Params `json:"params"`

	// Warning says that no block can be committed, for lack of a quorum or a proposer, or why this
	// validator does not vote.
	Warning string `json:"warning,omitempty"`
	// Faults are those that a test has ordered; nil: none.
	Faults *FaultStatus `json:"faults,omitempty"`

	// StartedAt is when the node started, by its own clock. Another value means that it has restarted.
	StartedAt Timestamp `json:"startedAt,omitzero"`
	// RuleError is the error of the newest evaluation of the builder rule, which then counts as false.
	RuleError string `json:"ruleError,omitempty"`
	// Equivocators are the validators against which the node stores evidence, sorted by name.
	Equivocators []Equivocator `json:"equivocators,omitempty"`
	// Index is nil if the node has no index.
	Index *IndexStatus `json:"index,omitempty"`

	PoolOldest Timestamp `json:"poolOldest,omitzero"` // arrival of the oldest record that counts in PoolSize
	PoolNewest Timestamp `json:"poolNewest,omitzero"` // arrival of the newest one
	// PoolUnsigned is how many records of PoolSize have no signature, such as mints. Only those can expire.
	PoolUnsigned int `json:"poolUnsigned,omitempty"`

	// ProtocolVersion is that of the genesis. It is absent for version 0.
	ProtocolVersion uint32 `json:"protocolVersion,omitempty"`

	// Halt is why this node expects no next block; nil: it expects one.
	Halt *Halt `json:"halt,omitempty"`
	// RuleHolds is the result of the newest evaluation of the builder rule.
	RuleHolds *bool `json:"ruleHolds,omitempty"`
	// DecidingSince is when the validators began to decide on the next block; absent: they have not.
	DecidingSince Timestamp `json:"decidingSince,omitzero"`
	// PeerError is why this node cannot connect to one of the validators. It is absent while a quorum is connected.
	PeerError string `json:"peerError,omitempty"`
	// InvalidProposals are the newest ones since the node started, at most one of each validator.
	InvalidProposals []InvalidProposal `json:"invalidProposals,omitempty"`
	// InvalidVotes are the newest ones since the node started, at most one of each validator.
	InvalidVotes []InvalidVote `json:"invalidVotes,omitempty"`

	// Absent are the connected peers that this node does not count towards a quorum. OnlineStake includes them.
	Absent []Absence `json:"absent,omitempty"`
	// Unheard are the names of validators whose first vote on their current connection is due, and has not arrived.
	Unheard []string `json:"unheard,omitempty"`
	// Awaited are the names of validators that do not vote yet, while the first block waits for them. That wait ends
	// with the first record, and at the latest 30 s after the node's start.
	Awaited []string `json:"awaited,omitempty"`
	// VolumeFull is true while the node stores no blocks for lack of space.
	VolumeFull bool `json:"volumeFull,omitempty"`
	// RejectsRecords is true while the node accepts no records until it gets more space. That begins before VolumeFull.
	RejectsRecords bool `json:"rejectsRecords,omitempty"`

	// Time is the time that a block would get now: the node's clock, but not before the newest block or the genesis.
	Time Timestamp `json:"time,omitzero"`
	// AdvancedSeconds is how far posnet mine --advance has moved the chain's time ahead of the node's clock. Time, RecordTime
	// and the times of blocks include it. The times of the node's own events, such as StartedAt and PoolOldest, do not.
	AdvancedSeconds float64 `json:"advancedSeconds,omitempty"`
	// RecordTime is the t for one unsigned record, in seconds since 1970. Each response has another, so never use one twice.
	// It is absent while requests have used up the times of the next second. Add a random fraction of a second to Time then.
	RecordTime string `json:"recordTime,omitempty"`

	// Archive is present if the node keeps all blocks.
	Archive *ArchiveStatus `json:"archive,omitempty"`
	// KeepBlocks is the number of blocks that the node keeps. It is absent if the node keeps all.
	KeepBlocks uint64 `json:"keepBlocks,omitempty"`

	// Reverts is how often the network went back to a checkpoint. If it has grown, earlier blocks and records may be gone.
	Reverts uint32 `json:"reverts,omitempty"`

	// PoolSubscribers counts the connections to this node that follow the topic pool, as each open web page does.
	PoolSubscribers int `json:"poolSubscribers,omitempty"`

	// Backfill is the progress of fetching the blocks below a snapshot.
	Backfill *Backfill `json:"backfill,omitempty"`

	// LastRevert is where the newest revert led. It is absent without a revert, or if the node has no record of it.
	LastRevert *Revert `json:"lastRevert,omitempty"`

	// Quorum is who can vote. It is absent while this node cannot know that, because it catches up or is cut off.
	Quorum *Quorum `json:"quorum,omitempty"`

	// Regions are those by which the node delays its messages. It is absent if the node's program does not know regions.
	Regions *Regions `json:"regions,omitempty"`
	// Bandwidth is the limit of what the node sends. It is absent if the node's program does not know bandwidths.
	Bandwidth *Bandwidth `json:"bandwidth,omitempty"`
}

// Advanced returns AdvancedSeconds as a duration.
func (s Status) Advanced() time.Duration {
	return time.Duration(s.AdvancedSeconds * float64(time.Second))
}

// Regions says which regions a node applies. It is empty in a network without regions.
type Regions struct {
	Own  string `json:"own,omitempty"`  // the region of this node
	Hash string `json:"hash,omitempty"` // of the regions of all nodes and their round trips; each edit of them changes it
}

// Revert names the checkpoint to which a network went back.
type Revert struct {
	Checkpoint string `json:"checkpoint"`
	Height     uint64 `json:"height"` // of the checkpoint
}

// Absence is why a connected peer does not count.
type Absence struct {
	Name   string        `json:"name"`
	Reason AbsenceReason `json:"reason"`
	// Seconds is how long it has lacked a block, up to two minutes, or for how long its votes were due.
	Seconds int `json:"seconds"`
}

// AbsenceReason is the kind of an Absence. Later releases can add more.
type AbsenceReason string

// The reasons of an Absence.
const (
	AbsentBehind AbsenceReason = "behind" // it has lacked blocks of this node for several seconds
	AbsentSilent AbsenceReason = "silent" // it has the blocks, but its votes do not arrive
)

// InvalidProposal is a proposal whose block breaks a rule of the chain.
type InvalidProposal struct {
	Name   string `json:"name"` // of the proposer
	Height uint64 `json:"height"`
	Reason string `json:"reason"`
}

// InvalidVote is a vote for a forged block, or a precommit without a quorum of prevotes. That quorum may exist if
// another validator has equivocated.
type InvalidVote struct {
	Name   string `json:"name"` // of the voter
	Height uint64 `json:"height"`
	Reason string `json:"reason"`
}

// Halt is why a node expects no next block.
type Halt struct {
	Reason  HaltReason `json:"reason"`
	Message string     `json:"message"` // one sentence
}

// HaltReason is the kind of a Halt. Later releases can add more.
type HaltReason string

// The reasons of a Halt.
const (
	HaltNoQuorum   HaltReason = "noQuorum"   // a third of the stake or more cannot vote
	HaltNoProposer HaltReason = "noProposer" // all validators that can vote are too new for the draw
	HaltCutOff     HaltReason = "cutOff"     // a fault separates this node from a chain that may continue
)

// Equivocator is a validator that has signed conflicting votes or proposals.
type Equivocator struct {
	Name   string `json:"name"`
	Height uint64 `json:"height"` // the greatest of the evidence against it
}

// Disk is the state of a volume, in bytes.
type Disk struct {
	Size uint64 `json:"size"`
	Free uint64 `json:"free"` // available to the node, without the space reserved for root

	// Bound is the storage.size of a node that keeps all blocks. It is absent if only the disk limits the node.
	Bound uint64 `json:"bound,omitempty"`
	// Bounded is true if the bound leaves less space than the disk. Size and Free are then those of the bound.
	Bounded bool `json:"bounded,omitempty"`
	// FileSystemSize is the size of the whole disk. Only a node with a bound reports it.
	FileSystemSize uint64 `json:"fileSystemSize,omitempty"`
}

// Totals are sums over the chain.
type Totals struct {
	Records uint64 `json:"records"` // committed since genesis, or since the snapshot from which the node started
	Minted  uint64 `json:"minted"`  // tokens, including genesis balances
}

// Genesis is the response of op genesis. The network id is the hash of the genesis, so that clients
// can verify it.
type Genesis struct {
	NetworkID types.Hash      `json:"networkId"`
	Genesis   json.RawMessage `json:"genesis"` // the genesis file, as one JSON object
}

// Validators is the response of op validators. For the next height it includes the validators that
// join one height later, with an effective stake of 0.
type Validators struct {
	Height     uint64      `json:"height"`
	Hash       types.Hash  `json:"hash"` // of the set with effective stake, as in headers
	TotalStake uint64      `json:"totalStake"`
	Validators []Validator `json:"validators"` // sorted by key
}

// Validator is the state of a validator, as seen by this node.
type Validator struct {
	Name           string          `json:"name"`
	Key            types.PublicKey `json:"key"`
	VRFKey         types.PublicKey `json:"vrfKey"`
	Stake          uint64          `json:"stake"`          // after the newest block; effective two heights later
	EffectiveStake uint64          `json:"effectiveStake"` // at the height of the response
	DrawFrom       uint64          `json:"drawFrom"`       // the first height at which it takes part in the draw
	Online         bool            `json:"online"`         // connected to this node, or this node itself
	Height         uint64          `json:"height"`         // the newest that it reported
	Drawn          uint64          `json:"drawn"`          // number of heights at which it was drawn for round 0
	Won            uint64          `json:"won"`            // number of committed blocks that it won itself
	Missed         uint64          `json:"missed"`         // number of heights at which it was drawn for an earlier round than the committed one
	Guests         int             `json:"guests"`         // number of its guests in the draw

	// VoteHeight is the newest height at which this node has received its prevote and its precommit for a block. It is
	// absent for the node itself, and without such votes for the 14 newest blocks. With regions, the blocks of the
	// last two round trips count, too.
	VoteHeight uint64 `json:"voteHeight,omitempty"`

	// Region is its current region, also in a response for an earlier height. It is absent in a network without regions.
	Region string `json:"region,omitempty"`
	// BitsPerSecond is its current bandwidth. It is absent without a limit.
	BitsPerSecond uint64 `json:"bitsPerSecond,omitempty"`
}

// Peers is the response of op peers.
type Peers struct {
	Peers []Peer `json:"peers"`
	// RoundTrips are those that the node applies between the regions. It is absent in a network without regions.
	RoundTrips []RoundTrip `json:"roundTrips,omitempty"`
}

// RoundTrip is the time that a message takes to another region and back. Each pair is listed once.
type RoundTrip struct {
	From string        `json:"from"` // the region whose name sorts first
	To   string        `json:"to"`
	Time time.Duration `json:"time"` // in nanoseconds
}

// Peer is another validator to which this node connects.
type Peer struct {
	Name    string          `json:"name"`
	Key     types.PublicKey `json:"key"`
	Address string          `json:"address"` // host:port
	Online  bool            `json:"online"`
	Since   Timestamp       `json:"since"`  // time of the last connection or disconnection; null if there was none
	Height  uint64          `json:"height"` // the newest that it reported

	// The peer reports the following fields every 10 s. They are absent before its first report.
	Version   string   `json:"version,omitempty"`   // of its program
	Connected []string `json:"connected,omitempty"` // names of the validators to which it is connected

	// Suspended is true if the peer is online, and reports that double-sign protection keeps it from voting.
	Suspended bool `json:"suspended,omitempty"`

	// Region is that of the peer, as this node applies it. It is absent in a network without regions.
	Region string `json:"region,omitempty"`
	// BitsPerSecond is the bandwidth of the peer. It is absent without a limit.
	BitsPerSecond uint64 `json:"bitsPerSecond,omitempty"`
}

// PoolSize is an event of the topic pool.
type PoolSize struct {
	Records int `json:"records"`
	Bytes   int `json:"bytes"`
}

// Event is an event of a topic, with the field that belongs to the topic.
type Event struct {
	Topic  Topic     `json:"topic"`
	Block  *Block    `json:"block,omitempty"`
	Winner *Winner   `json:"winner,omitempty"`
	Pool   *PoolSize `json:"pool,omitempty"`

	Records *BlockRecords `json:"records,omitempty"`
	Events  *BlockEvents  `json:"events,omitempty"`
}

// Topics is the response of op subscribe and op unsubscribe: all current topics of the connection.
// Events of blocks, winners and records start above Height.
type Topics struct {
	Topics []Topic `json:"topics"`
	Height uint64  `json:"height"`
	// Head is the height of the node's newest block. If it is below Height, the node lags, or "from" belongs to
	// another chain.
	Head uint64 `json:"head"`
	// NetworkID is present if the request has "from" or the topic records or events. Heights of another
	// network, as after a reset, are unrelated.
	NetworkID types.Hash `json:"networkId,omitzero"`
	// Reverts is as in the status. It accompanies NetworkID.
	Reverts uint32 `json:"reverts,omitempty"`
	// Index has the heights whose events the node has. It is present if the request has the topic events.
	Index *IndexStatus `json:"index,omitempty"`
}

// Version is the response of GET /version.
type Version struct {
	Version string `json:"version"` // of the program
	Go      string `json:"go"`      // version of the compiler
	API     int    `json:"api"`     // increases with incompatible changes
}
