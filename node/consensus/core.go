package consensus

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// Core is the consensus state machine of one node. It is not safe for concurrent use.
type Core struct {
	self           types.PublicKey
	proposeTimeout time.Duration

	voting             bool                     // whether this node is allowed to sign
	disconnected       map[types.PublicKey]bool // disconnected validators
	awaited            AwaitProposers
	nextHeightMessages nextHeightBuffer
	gossip             gossipState

	timers [NumTimerKinds]Timer // pending timer of each kind, or the zero value

	heightState
	actions     []Action     // result of the current Step
	transitions []Transition // of the current Step
}

// heightState is the state that is reset at each height. Rounds are int64 because types.NoRound
// means none.
type heightState struct {
	height     uint64 // 0 before the first NewHeight
	validators *types.ValidatorSet
	schedule   ProposerSchedule
	selfIndex  int // index in the validator set, or -1

	followThird bool // see NewHeight

	step   Step
	round  int64 // round_p of the paper
	active bool  // a message of this height implies that there is a candidate

	lockedBlock  types.Hash // lockedValue of the paper
	lockedRound  int64
	lockReturned bool           // the lock is known only from a precommit that a peer has returned
	validBlock   *proposedBlock // validValue of the paper
	validRound   int64
	polBlock     types.Hash // block with a quorum of prevotes (proof of lock, POL)
	polRound     int64      // highest round with such a quorum
	decision     *round     // round with a quorum of precommits for a block
	decidedBlock types.Hash // that block

	rounds            map[int64]*round
	blocks            []*proposedBlock
	buildRequested    bool  // BuildBlock was emitted for this round
	timedOutRounds    int64 // number of rounds with a timeout
	lastTimedOutRound int64 // last round with a timeout
	failedSchedules   int64 // consecutive schedules without a valid proposal
	stalls            int   // statuses that the gossip timer has sent while the height was in progress
	sawValidBlock     bool  // a proposed block was valid since the last restart delay

	highestRounds   []int64 // highest round of each validator's messages
	ownHighestRound int64   // highest round in which this node signed a message
	isWaiting       []bool  // by validator, see noteWaiting

	candidates         []*types.Candidate // by validator
	candidateReady     bool               // last CandidateReady
	candidateAnnounced bool               // its message was emitted
	newCandidate       bool               // there was a new candidate since the schedule started

	proposers   Bitmap            // validators that proposed at this height
	withholding []types.PublicKey // see Status.Withholding
}

// New returns the core of a node, which waits for the first NewHeight. If self is not a validator at
// a height, the node follows without signing. proposeTimeout is the timeout for the proposal in round
// 0. All other timeouts are derived from it. It must be positive.
func New(self types.PublicKey, proposeTimeout time.Duration) *Core {
	return &Core{self: self, proposeTimeout: proposeTimeout, voting: true, disconnected: map[types.PublicKey]bool{}}
}

// Step processes an event and returns the resulting actions in order. Malformed, late and
// irrelevant events have no effect.
func (c *Core) Step(event Event) []Action {
	c.actions = nil
	c.transitions = c.transitions[:0]
	c.dispatch(event)
	c.advance()
	return c.actions
}

func (c *Core) dispatch(event Event) {
	switch e := event.(type) {
	case NewHeight:
		c.onNewHeight(e)
	case TimerFired:
		c.onTimer(e.Timer)
	case MessageReceived:
		c.onMessage(e.Message.Value())
	case RoundStatusReceived:
		c.onRoundStatus(e)
	case BlockChecked:
		c.onBlockChecked(e)
	case BlockBuilt:
		c.onBlockBuilt(e)
	case CandidateReady:
		c.onCandidateReady(e)
	case PeerConnectionChanged:
		c.onLinkChanged(e)
	case AwaitProposers:
		c.awaited = e
	case VotingAllowed:
		c.onVotingAllowed(e)
	}
}

// advance applies the rules until none applies. Each returns whether it changed something.
func (c *Core) advance() {
	for c.tryDecide() || c.tryEndBlockInterval() || c.tryStartHeight() || c.trySkipRound() || c.tryEndRestartDelay() ||
		c.tryReleaseReturnedLock() || c.tryPrevote() || c.tryPrecommit() || c.tryValidBlock() || c.tryNextRound() {
	}
	c.tryAnnounce()
}

func (c *Core) emit(a Action) { c.actions = append(c.actions, a) }

func (c *Core) note(t Transition) { c.transitions = append(c.transitions, t) }

// Transitions returns what the core did in the last Step, and why. The result is valid until the next Step.
func (c *Core) Transitions() []Transition { return c.transitions }

// heightInProgress reports whether the height has started and is not decided.
func (c *Core) heightInProgress() bool {
	return c.step >= StepScheduleRestart && c.step <= StepPrecommit
}

// maySign reports whether this node is a validator and allowed to sign.
func (c *Core) maySign() bool { return c.voting && c.selfIndex >= 0 }

// slotAt returns the winner and proposer of a round.
func (c *Core) slotAt(round int64) Slot { return c.schedule.At(int(round % int64(c.schedule.Len()))) }

// CurrentStep returns the current step, without the cost of Status.
func (c *Core) CurrentStep() Step { return c.step }

// Status returns the state for status displays.
func (c *Core) Status() Status {
	v := Status{Height: c.height, Round: uint32(c.round), Step: c.step, Withholding: c.withholding, Locked: c.lockedBlock, LockedRound: types.NoRound, ValidRound: types.NoRound}
	if c.height > 0 {
		v.Proposer = c.slotAt(c.round).Proposer
		v.LockedRound, v.ValidRound = c.lockedRound, c.validRound
	}
	return v
}
