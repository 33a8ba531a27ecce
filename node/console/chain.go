package console

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// blockLine is a block as the console prints it.
type blockLine struct {
	Index     uint64
	Timestamp message.Timestamp
	BPM       uint64
	PrevHash  types.Hash
	Validator string // a validator's name, or a guest's session key
	Hash      types.Hash
}

// watchChain adds the newest blocks and each new one to those that the console prints, and announces the
// winners of the blocks after head to all sessions.
func (s *Server) watchChain(ctx context.Context, head uint64) {
	next := head + 1 - min(head, maxPrintedBlocks)
	for s.backend.WaitBlock(ctx, next) == nil {
		if earliest := s.backend.EarliestHeight(); next < earliest { // the node may have used state sync
			next = earliest
			continue
		}
		b, _, err := s.backend.Block(ctx, next)
		if err != nil {
			s.options.Logger.Error("the console cannot read a block", "height", next, "error", err)
			pause.For(ctx, time.Second)
			continue
		}
		s.addBlock(b, next > head)
		next++
	}
}

func (s *Server) addBlock(b *types.Block, isNew bool) {
	h := &b.Header
	winner := cmp.Or(s.backend.Name(h.Winner), h.Winner.String())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest = append(s.newest, blockLine{
		Index: h.Height, Timestamp: message.Timestamp(h.Time), BPM: b.BPM(), PrevHash: h.Prev, Validator: winner, Hash: h.Hash(),
	})
	s.newest = s.newest[max(0, len(s.newest)-maxPrintedBlocks):]
	if !isNew {
		return
	}
	for session := range s.sessions {
		you := ""
		if h.Winner == session.guest.Key() {
			you = " (you!)"
		}
		session.enqueue("\nwinning validator: " + winner + you + "\n")
	}
}

// encodeChain returns the newest blocks as one line of JSON.
func (s *Server) encodeChain() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	text, err := json.Marshal(s.newest)
	if err != nil {
		panic("console: cannot encode a block: " + err.Error()) // JSON can represent all fields
	}
	return string(text) + "\n"
}
