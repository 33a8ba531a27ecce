package rpc

import (
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func runMine(q *query) (any, error) {
	faults := q.server.options.Faults
	if faults == nil {
		return nil, errNoFaults
	}

	o := &message.MiningOrder{Challenge: message.Challenge{Network: q.hash("network"), Challenge: q.hash("challenge")}}
	q.text("signature", o.Signature.UnmarshalText)
	q.decode("absent", "an array of the keys of validators", &o.Absent)
	o.Lockstep = q.boolean("lockstep", false)
	o.Height = uint64(q.integer("height"))
	o.Duration = time.Duration(q.integerIn("duration", 0, 0, int64(types.MaxAmount)))
	if q.err != nil {
		return nil, q.err
	}

	head := q.server.backend.Head()
	if err := faults.AcceptMining(o, head); err != nil {
		return nil, err
	}

	q.releaseSlot() // the order waits for the main loop, which can take long, and reads must not wait with it
	return message.MiningStatus{Head: head}, q.server.backend.Mine(q.ctx, o.Mining)
}
