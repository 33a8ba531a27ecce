package rpc

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// miningVerifier is the optional part of a FaultInjector that checks orders to mine, because it issues the challenges.
type miningVerifier interface {
	AcceptMining(o *message.MiningOrder, head uint64) error
}

// miningBackend is the optional part of a Backend that follows verified orders to mine.
type miningBackend interface {
	Mine(context.Context, message.Mining) error
}

func runMine(q *query) (any, error) {
	verifier, canVerify := q.server.options.Faults.(miningVerifier)
	backend, canMine := q.server.backend.(miningBackend)
	if !canVerify || !canMine {
		return nil, errNoFaults
	}

	o := &message.MiningOrder{Challenge: message.Challenge{Network: q.hash("network"), Challenge: q.hash("challenge")}}
	q.text("signature", o.Signature.UnmarshalText)
	q.decode("absent", "an array of the keys of validators", &o.Absent)
	o.Height = uint64(q.integer("height"))
	o.Duration = time.Duration(q.integerIn("duration", 0, 0, int64(types.MaxAmount)))
	if q.err != nil {
		return nil, q.err
	}

	head := q.server.backend.Head()
	if err := verifier.AcceptMining(o, head); err != nil {
		return nil, err
	}
	return message.MiningStatus{Head: head}, backend.Mine(q.ctx, o.Mining)
}
