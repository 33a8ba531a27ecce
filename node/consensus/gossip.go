package consensus

import (
	"time"

	"github.com/posnet/posnet/node/internal/pacing"
	"github.com/posnet/posnet/node/types"
)

// Messages are lost when connections break or nodes restart. If a height makes no progress, the
// node periodically sends its round status, and peers send what it is missing.

const (
	// maxResponseMessages limits the messages sent in response to a status. The next response
	// contains the rest.
	maxResponseMessages = 256
	// maxResponsesActive and maxResponsesIdle limit the responses to a peer between two gossip
	// timers of this node, to twice the number that a correct peer needs.
	maxResponsesActive = 2
	maxResponsesIdle   = 2 * int(gossipIntervalIdle/gossipIntervalActive)
	// maxTrackedPeers limits the number of peers that get a response between two gossip timers.
	maxTrackedPeers = 4 * types.MaxValidators
	// maxBroadcastValidators is the size of the largest network in which each status goes to all peers.
	// They all respond with the same votes, so the cost of a slow step grows with the cube of the size.
	maxBroadcastValidators = 4
	// maxMeanFanout is about the most receivers per status, on average, of a node without links to a
	// quorum. All nodes are in that state while a large network connects.
	maxMeanFanout = 16
	// pacedStalls is the number of statuses in a height for which a large network assumes that messages are only
	// late. Afterwards they are probably lost, and a longer interval would slow the recovery.
	pacedStalls = 3
)

// gossipState is the state of the gossip timer. It is kept across heights.
type gossipState struct {
	timerSequence   uint32
	active          bool                    // whether the timer has the short interval
	progressed      bool                    // there was progress since the last timer
	skipped         int                     // consecutive timers without a status at this height
	sent            int                     // statuses at this height
	height          uint64                  // at the last timer
	cursor          int                     // distance in the validator set to the last receiver of a status
	responsesByPeer map[types.PublicKey]int // since the last timer
}

func (c *Core) setGossipTimer(fast bool) {
	c.gossip.timerSequence++
	c.gossip.active = fast
	after := gossipIntervalIdle
	if fast {
		after = c.activeGossipInterval()
	}
	c.setTimer(GossipTimer, int64(c.gossip.timerSequence), after)
}

// activeGossipInterval is longer in a large network, until the height has stalled several times.
func (c *Core) activeGossipInterval() time.Duration {
	if c.stalls >= pacedStalls {
		return gossipIntervalActive
	}

	return gossipIntervalActive * time.Duration(pacing.Factor(c.validators.Len()-1))
}

func (c *Core) onGossipTimer() {
	if c.gossip.height != c.height {
		c.gossip.height = c.height
		c.gossip.skipped = 0
		c.gossip.sent = 0
	}

	if c.gossip.progressed && c.gossip.skipped < maxSkippedGossips {
		c.gossip.skipped++
	} else {
		c.gossip.skipped = 0
		c.sendRoundStatus()
		if c.heightInProgress() {
			c.stalls++
		}
	}

	c.gossip.progressed = false
	clear(c.gossip.responsesByPeer)
	c.setGossipTimer(c.heightInProgress())
}

// sendRoundStatus sends the status to one validator after the other, since missing messages are usually
// only late. It broadcasts after each full turn at one height, because a peer outside the validator set
// may be the only one that can help. It broadcasts more often if this node depends on relayed votes.
func (c *Core) sendRoundStatus() {
	c.gossip.sent++

	n := c.validators.Len()
	broadcastEvery := n
	if n <= maxBroadcastValidators || !c.connectedToQuorum() {
		broadcastEvery = 1 + n/maxMeanFanout
	}

	if c.gossip.sent%broadcastEvery != 0 {
		if peer, ok := c.nextGossipPeer(); ok {
			c.emit(SendTo{To: peer, Message: c.RoundStatus()})
			return
		}
	}

	c.emit(BroadcastRoundStatus{Status: c.RoundStatus()})
}

// connectedToQuorum reports whether this node and the connected validators are a quorum.
func (c *Core) connectedToQuorum() bool {
	var stake uint64
	for i := range c.validators.Len() {
		if v := c.validators.At(i); i == c.selfIndex || !c.disconnected[v.Key] {
			stake += v.Stake
		}
	}

	return c.validators.IsQuorum(stake)
}

// nextGossipPeer returns the next connected validator. Each validator starts at its own index, which
// spreads the requests.
func (c *Core) nextGossipPeer() (types.PublicKey, bool) {
	n := c.validators.Len()
	for range n {
		c.gossip.cursor = c.gossip.cursor%n + 1

		peer := c.validators.At((c.selfIndex + c.gossip.cursor) % n).Key
		if peer != c.self && !c.disconnected[peer] {
			return peer, true
		}
	}

	return types.PublicKey{}, false
}

// RoundStatus returns what this node has of the current height.
func (c *Core) RoundStatus() RoundStatus {
	s := RoundStatus{Height: c.height, Round: uint32(c.round), MissingBlock: c.missingBlock(), POLRound: types.NoRound}
	for i := range c.candidates {
		if c.candidates[i] != nil {
			s.Candidates.Set(i)
		}
	}
	if r := c.rounds[c.round]; r != nil {
		if p := r.proposal; p != nil {
			s.Proposal = p.Block()
		}
		s.Passed = r.pass != nil
		s.Prevotes, s.Precommits = r.prevotes.bitmap(), r.precommits.bitmap()
	}
	if b, round := c.missingPOL(); b != nil {
		s.POLRound, s.POLBlock = round, b.hash
		s.POLPrevotes = c.getOrCreateRound(round).prevotes.bitmapFor(b.hash)
	}
	return s
}

// missingBlock returns the hash of a block with a quorum of prevotes, or of the locked block, if
// its proposal is missing. Otherwise it is zero.
func (c *Core) missingBlock() types.Hash {
	switch {
	case c.polRound > c.validRound && c.findBlock(c.polBlock) == nil:
		return c.polBlock
	case c.lockedRound > c.validRound && c.findBlock(c.lockedBlock) == nil:
		return c.lockedBlock
	}
	return types.Hash{}
}

// missingPOL returns a block and its valid round if the quorum of prevotes in that round is
// missing. This concerns a block proposed again in this round, or the lock after a restart.
func (c *Core) missingPOL() (*proposedBlock, int64) {
	lacks := func(round int64, b *proposedBlock) bool {
		return b != nil && !c.getOrCreateRound(round).prevotes.quorumFor(b.hash)
	}
	if r := c.rounds[c.round]; r != nil {
		if p := r.proposal; p != nil && p.ValidRound >= 0 && lacks(p.ValidRound, c.findBlock(p.Block())) {
			return c.findBlock(p.Block()), p.ValidRound
		}
	}
	if lacks(c.validRound, c.validBlock) {
		return c.validBlock, c.validRound
	}
	return nil, 0
}

func (c *Core) onRoundStatus(e RoundStatusReceived) {
	s := e.Status
	switch {
	case c.height == 0 || e.From == c.self:
	case s.Height > c.height+1 || s.Height > c.height && c.step != StepDecided:
		c.emit(PeerAhead{From: e.From, Height: s.Height})
	case s.Height > c.height || !c.allowResponse(e.From):
	case s.Height < c.height:
		c.emit(SendTo{To: e.From, Message: c.RoundStatus()}) // lets the peer detect that it is behind
	default:
		c.noteWaiting(e.From, &s)
		c.sendMissingMessages(e.From, &s)
	}
}

// allowResponse limits the rate of responses to a peer.
func (c *Core) allowResponse(to types.PublicKey) bool {
	limit := maxResponsesIdle
	if c.gossip.active {
		limit = maxResponsesActive * int(c.activeGossipInterval()/gossipIntervalActive)
	}
	if c.gossip.responsesByPeer == nil {
		c.gossip.responsesByPeer = map[types.PublicKey]int{}
	}
	if c.gossip.responsesByPeer[to] >= limit || len(c.gossip.responsesByPeer) >= maxTrackedPeers {
		return false
	}
	c.gossip.responsesByPeer[to]++
	return true
}

// sendMissingMessages sends a peer the messages that it is missing. If the height has started there
// but not here, it also sends the status, to get the messages missing here.
func (c *Core) sendMissingMessages(to types.PublicKey, s *RoundStatus) {
	messages := c.messagesMissingAt(s)
	for _, m := range messages[:min(len(messages), maxResponseMessages)] {
		c.emit(SendTo{To: to, Message: m})
	}
	if (c.step == StepBlockInterval || c.step == StepIdle) && s.inProgress() {
		c.emit(SendTo{To: to, Message: c.RoundStatus()})
	}
}

// inProgress reports whether the height has started at the peer.
func (s *RoundStatus) inProgress() bool {
	idle := RoundStatus{Height: s.Height, POLRound: types.NoRound}
	return *s != idle
}

// messagesMissingAt returns the messages that the peer is missing, most urgent first.
func (c *Core) messagesMissingAt(s *RoundStatus) []any {
	var out []any
	if b := c.findBlock(s.MissingBlock); b != nil {
		out = append(out, b.proposal)
	}
	if r := c.rounds[int64(s.Round)]; r != nil {
		out = append(out, r.messagesMissingAt(s)...)
	}
	if r := c.rounds[s.POLRound]; r != nil {
		out = append(out, r.prevotes.votesNotIn(&s.POLPrevotes, &s.POLBlock)...)
	}
	for i := range c.candidates {
		// A proposal has the effect of an announcement.
		if m := c.candidates[i]; m != nil && !s.Candidates.Has(i) && s.Proposal.IsZero() {
			out = append(out, m)
		}
	}
	return append(out, c.laterRoundMessages(s)...)
}

// messagesMissingAt returns the messages of the peer's round that the peer is missing.
func (r *round) messagesMissingAt(s *RoundStatus) []any {
	var out []any
	if p := r.proposal; p != nil && s.Proposal.IsZero() {
		out = append(out, p)
	}
	if m := r.pass; m != nil && !s.Passed {
		out = append(out, m)
	}
	out = append(out, r.prevotes.votesNotIn(&s.Prevotes, nil)...)
	return append(out, r.precommits.votesNotIn(&s.Precommits, nil)...)
}

// votesNotIn returns the votes of the validators that are not in the bitmap: those for a block, or all
// if block is nil.
func (t *voteSet) votesNotIn(known *Bitmap, block *types.Hash) []any {
	var out []any
	for i := range t.voters {
		for _, v := range t.voters[i].votes {
			if !known.Has(i) && (block == nil || v.Block == *block) {
				out = append(out, v)
			}
		}
	}
	return out
}

// laterRoundMessages returns the precommits that decided the height. If this node's round is later than
// the peer's, it also returns the votes of that round, so that the peer can skip rounds.
func (c *Core) laterRoundMessages(s *RoundStatus) []any {
	var out []any
	peerRound := int64(s.Round)
	if c.decision != nil && c.decision.number != peerRound {
		out = append(out, c.decision.precommits.votesNotIn(&Bitmap{}, &c.decidedBlock)...)
	}
	if r := c.rounds[c.round]; r != nil && c.round > peerRound {
		out = append(out, r.prevotes.votesNotIn(&Bitmap{}, nil)...)
		out = append(out, r.precommits.votesNotIn(&Bitmap{}, nil)...)
	}
	return out
}
