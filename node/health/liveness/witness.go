package liveness

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

// A Witness counts its own samples as seconds, so that a pause of its host accuses no peer.
const (
	// graceSeconds is how long a validator may lack a block, or owe votes. It is twice the longest time between two
	// reports of a peer's height.
	graceSeconds = 8
	// caughtUpSeconds is the lag below which a validator that was behind counts again. The gap prevents flapping.
	caughtUpSeconds = 5
	// usualLagSeconds is the lag of a validator that has all blocks, and reports that once per second.
	usualLagSeconds = 2
	// maxMemorySeconds limits the lag that is measured, and how long a silence is remembered on an idle chain.
	maxMemorySeconds = 120
	// activeSeconds is how long after a block the next one is expected.
	activeSeconds = 3
	// firstVoteMisses is the number of missed votes from which a first one stays due on an idle chain. A correct
	// validator can miss some, because the others decide without the slowest.
	firstVoteMisses = 3
	// maxBlocksPerSecond is the pace above which a correct validator may only fetch the blocks.
	maxBlocksPerSecond = 50
	// maxIntervalSeconds is the longest minimum block interval that a manifest can have. No longer wait is excused.
	// If more than two thirds of the stake never begin a height, they count as silent only after this time.
	maxIntervalSeconds = 3600
	// maxVoteTimeoutSeconds is the longest timeout for prevotes that a manifest can have. No longer wait is excused.
	maxVoteTimeoutSeconds = 200
)

// Sample is what a node sees, once per second.
type Sample struct {
	Head                 uint64
	OwnStake, TotalStake uint64
	Validators           []Sighting // the other ones of the next height

	IsIdle         bool // no block is in progress
	AwaitsInterval bool // the next block waits for the minimum interval
	AwaitsVotes    bool // the node has waited for the same votes since the last sample
	HasFaults      bool // ordered faults may keep votes away
}

// Sighting is what a node sees of another validator.
type Sighting struct {
	Name        string
	Stake       uint64
	IsConnected bool
	IsSuspended bool
	Height      uint64 // that it has reported
	VoteHeight  uint64 // the newest with its prevote and its precommit for a block
	HasAnswered bool   // with Sample.AwaitsVotes: its vote has arrived

	MayAwaitInterval bool // its minimum block interval may be longer than that of this node, so that no vote is due
	MayAwaitTimeout  bool // it has prevoted, and this node has precommitted nil, perhaps after a shorter timeout
}

// Witness decides which of the validators that are connected to one node do not count. The zero value is ready for use.
//
// In four cases, it may not notice that a validator is silent:
//
//   - On an idle chain, no validator votes, so a silent one looks like the others.
//   - It notices no missing votes in the first seconds after the start of its node.
//   - A validator that has prevoted in a failed round may be waiting for a longer timeout than the others. The witness
//     waits maxVoteTimeoutSeconds for its precommit before it reports the validator, or a halt that it causes.
//   - During an injected fault, or on a very fast chain, even a healthy validator's votes can all arrive too late.
//     The witness may then report a silent validator only once the chain is waiting for its vote.
type Witness struct {
	last    Sample
	heads   []uint64 // one per second, the oldest first; the first sample also stands for the time before it
	records map[string]*record

	headAge int // seconds since the witness has its newest block
}

// record is what a validator has done on its current connection.
type record struct {
	age      int // seconds
	lag      int // seconds since the witness has the first block that the validator lacks
	isBehind bool

	oldVoteHeight uint64 // votes up to here may be those of an earlier process
	hasVoted      bool
	misses        int // seconds in which votes were due since the last one
	chances       int // the misses in which it had caught up
	idle          int // seconds without a block since the last miss
	usualIdle     int // the same before the last miss

	timeoutWait int // seconds in a row in which it may have waited for its timeout
}

// Reconnect forgets the past of a validator, which may now run another program.
func (w *Witness) Reconnect(name string, voteHeight uint64) {
	*w.record(name) = record{oldVoteHeight: voteHeight}
}

// HasHeard reports whether a validator has voted on its current connection.
func (w *Witness) HasHeard(name string) bool { return w.record(name).hasVoted }

func (w *Witness) record(name string) *record {
	if w.records == nil {
		w.records = map[string]*record{}
	}
	if w.records[name] == nil {
		w.records[name] = &record{}
	}
	return w.records[name]
}

// headBefore returns the height of the witness some seconds ago.
func (w *Witness) headBefore(seconds int) uint64 { return w.heads[maxMemorySeconds-seconds] }

// Observe adds the next sample.
func (w *Witness) Observe(s Sample) {
	if w.heads == nil {
		w.heads = slices.Repeat([]uint64{s.Head}, maxMemorySeconds+1)
	}
	w.heads = append(w.heads[1:], s.Head)

	w.headAge++
	if s.Head != w.last.Head {
		w.headAge = 0
	}
	if w.last.HasFaults && !s.HasFaults {
		w.forgetMisses()
	}
	w.last = s

	current := make(map[string]*record, len(s.Validators))
	for _, v := range s.Validators {
		current[v.Name] = w.record(v.Name)
		if v.IsConnected {
			w.observeHeight(v)
		}
	}
	w.records = current

	for _, v := range s.Validators {
		if v.IsConnected {
			w.observeVotes(v)
		} else {
			w.Reconnect(v.Name, v.VoteHeight)
		}
	}
}

// forgetMisses ends the silences that a fault may have caused. On an idle chain, no vote would end them. If a block is
// due, these validators are unheard until they vote.
func (w *Witness) forgetMisses() {
	for _, r := range w.records {
		if r.misses > 0 {
			r.misses, r.chances, r.hasVoted = 0, 0, false
		}
	}
}

func (w *Witness) observeHeight(v Sighting) {
	r := w.records[v.Name]

	// A vote shows only the block before it: the validator's volume may be too full for the one that it has voted for.
	firstLacked, _ := slices.BinarySearch(w.heads, max(v.Height+1, v.VoteHeight))

	r.age++
	r.lag = min(r.age, len(w.heads)-firstLacked)
	r.isBehind = r.lag >= graceSeconds || r.isBehind && r.lag >= caughtUpSeconds
}

// observeVotes looks at the blocks of the second before the last, so that no vote for them is still on its way.
func (w *Witness) observeVotes(v Sighting) {
	r := w.records[v.Name]

	isNewVote := v.VoteHeight > r.oldVoteHeight
	r.oldVoteHeight = max(r.oldVoteHeight, v.VoteHeight)
	hasMissedBlocks := r.age > 2 && w.headBefore(1) > w.headBefore(2) && r.oldVoteHeight <= w.headBefore(2)

	r.timeoutWait++
	if !v.MayAwaitTimeout {
		r.timeoutWait = 0
	}
	mayAwaitTimeout := v.MayAwaitTimeout && r.timeoutWait <= maxVoteTimeoutSeconds

	switch {
	case isNewVote, w.last.AwaitsVotes && v.HasAnswered:
		r.hasVoted = true
		r.misses = 0
	case v.IsSuspended, r.isBehind, hasMissedBlocks && w.excusesBlocks(r):
		r.misses = 0
		r.chances = 0
	case hasMissedBlocks, w.awaits(v) && !mayAwaitTimeout:
		r.misses++
		r.usualIdle, r.idle = r.idle, 0
		if r.lag <= usualLagSeconds {
			r.chances++
		}
	case w.last.IsIdle:
		r.idle++
	}
}

// excusesBlocks reports whether a validator that would vote if it were needed can miss all blocks.
func (w *Witness) excusesBlocks(r *record) bool {
	isQuorum := func(v Sighting) bool { return quorum.IsReached(v.Stake, w.last.TotalStake) }
	decidesAlone := isQuorum(Sighting{Stake: w.last.OwnStake}) || slices.ContainsFunc(w.last.Validators, isQuorum)
	isFast := w.headBefore(1)-w.headBefore(2) > maxBlocksPerSecond

	return w.last.HasFaults || isFast && (r.hasVoted || decidesAlone)
}

// awaits reports whether the round waits for the vote of a validator. Without a quorum, the validators may be in
// different rounds.
func (w *Witness) awaits(v Sighting) bool {
	isExcused := v.MayAwaitInterval && w.headAge <= maxIntervalSeconds
	if !w.last.AwaitsVotes || v.HasAnswered || isExcused {
		return false
	}

	stake := w.last.OwnStake
	for _, other := range w.last.Validators {
		if other.Name == v.Name || other.IsConnected && !other.IsSuspended && !w.records[other.Name].isBehind {
			stake += other.Stake
		}
	}
	return quorum.IsReached(stake, w.last.TotalStake)
}

// isSilent ends when the chain has been idle for twice its usual time: the validator has no way to show that it is back.
func (r *record) isSilent() bool {
	return r.misses >= graceSeconds && r.idle <= min(activeSeconds+2*r.usualIdle, maxMemorySeconds)
}

// Absent returns the field of a status.
func (w *Witness) Absent() (list []message.Absence) {
	for _, v := range w.last.Validators {
		switch r := w.records[v.Name]; {
		case r.isBehind:
			list = append(list, message.Absence{Name: v.Name, Reason: message.AbsentBehind, Seconds: r.lag})
		case r.isSilent():
			list = append(list, message.Absence{Name: v.Name, Reason: message.AbsentSilent, Seconds: r.misses})
		}
	}
	return list
}

// Unheard returns the field of a status.
func (w *Witness) Unheard() (names []string) {
	for _, v := range w.last.Validators {
		r := w.records[v.Name]
		if r.hasVoted {
			continue
		}

		isActive := w.last.AwaitsInterval || w.last.Head > w.headBefore(activeSeconds)
		if isActive && !w.excusesBlocks(r) || w.awaits(v) || r.isSilent() || r.chances >= firstVoteMisses {
			names = append(names, v.Name)
		}
	}
	return names
}
