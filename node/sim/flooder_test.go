package sim

import (
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// Flooder sends bursts of messages that no node expects. In addition, it changes, cuts or extends some
// of the messages of its process.
type Flooder struct {
	Burst int // messages at once
}

// replayBufferSize is how many messages a Flooder remembers.
const replayBufferSize = 200

func (Flooder) handleMessage(n *node, _ int, m any) bool {
	if len(n.replayBuffer) < replayBufferSize {
		n.replayBuffer = append(n.replayBuffer, m)
	} else {
		n.replayBuffer[n.w.rng.IntN(replayBufferSize)] = m
	}
	return false
}

func (f Flooder) beginHeight(n *node) {
	for range 6 {
		n.after(Range{0, 300 * time.Millisecond}.pick(n.w.rng), func() {
			for range f.Burst {
				n.transmit(everyone, n.unexpectedMessage())
			}
		})
	}
}

func (Flooder) handleSend(n *node, to int, message any) bool {
	if n.w.rng.IntN(4) > 0 {
		return false
	}
	n.transmit(to, n.corrupt(newRawMessage(message)))
	return true
}

// unexpectedMessage returns an old message, one that a validator signed on another network, random
// bytes, or a well-formed message with random content.
func (n *node) unexpectedMessage() any {
	rng, height := n.w.rng, n.height()+n.w.rng.Uint64N(2)
	switch rng.IntN(8) {
	case 0:
		if k := len(n.replayBuffer); k > 0 {
			return n.replayBuffer[rng.IntN(k)]
		}
	case 1:
		return sign(n.w.randomMessage(height), n.w.nodes[rng.IntN(len(n.w.nodes))].signKey, otherNetwork)
	case 2:
		random := rawMessage{p2p.Kind(rng.IntN(int(p2p.KindStatus) + 2)), make([]byte, rng.IntN(200))}
		for i := range random.bytes {
			random.bytes[i] = byte(rng.Uint32())
		}
		return random
	case 3:
		s := consensus.RoundStatus{
			Height: height + rng.Uint64N(3), Round: uint32(rng.IntN(4)), POLRound: int64(rng.IntN(5)) - 1,
			MissingBlock: n.w.randomBlockHash(height), POLBlock: n.w.randomBlockHash(height),
		}
		s.Prevotes.Set(rng.IntN(types.MaxValidators))
		return s
	}
	return n.sign(n.w.randomMessage(height))
}

// randomMessage returns an unsigned message of any kind for a height.
func (w *Simulation) randomMessage(height uint64) types.SignedMessage {
	round, block := uint32(w.rng.IntN(4)), w.randomBlockHash(height)
	if w.rng.IntN(4) == 0 {
		round = w.rng.Uint32()
	}
	switch w.rng.IntN(4) {
	case 0:
		return &types.Candidate{Height: height}
	case 1:
		return &types.Pass{Height: height, Round: round}
	case 2:
		if known := w.proposal(height, block); known != nil {
			return &types.Proposal{Height: height, Round: round, ValidRound: types.NoRound, Header: known.Header, RecordIDs: known.RecordIDs}
		}
	}
	return &types.Vote{Kind: types.VoteKind(1 + w.rng.IntN(2)), Height: height, Round: round, Block: block}
}

func (n *node) corrupt(r rawMessage) rawMessage {
	rng, bytes := n.w.rng, append([]byte{}, r.bytes...)
	switch rng.IntN(3) {
	case 0:
		bytes = bytes[:rng.IntN(len(bytes)+1)]
	case 1:
		bytes = append(bytes, byte(rng.Uint32()))
	case 2:
		for range min(len(bytes), 1+rng.IntN(3)) {
			bytes[rng.IntN(len(bytes))] ^= 1 << rng.IntN(8)
		}
	}
	return rawMessage{r.kind, bytes}
}

// FalseHeightReporter reports a longer or shorter chain than it has.
type FalseHeightReporter struct{ honest }

func (FalseHeightReporter) handleSend(n *node, to int, message any) bool {
	switch m := message.(type) {
	case consensus.RoundStatus:
		m.Height = n.falseHeight(m.Height)
		n.transmit(to, m)
		return true
	case rawMessage:
		if s, err := peers.DecodeStatus(m.bytes); err == nil && m.kind == p2p.KindStatus {
			s.Height, s.Snapshot = n.falseHeight(s.Height), n.falseHeight(s.Snapshot)
			n.transmit(to, rawMessage{m.kind, s.Encode()})
			return true
		}
	}
	return false
}

func (n *node) falseHeight(height uint64) uint64 {
	switch n.w.rng.IntN(4) {
	case 0:
		return height + 1 + n.w.rng.Uint64N(3)
	case 1:
		return height + n.w.rng.Uint64N(1<<40)
	case 2:
		return height - min(height, n.w.rng.Uint64N(4))
	}
	return height
}

// otherNetwork has the same validators. Its messages are invalid here.
var otherNetwork = types.SumHash([]byte("another network"))
