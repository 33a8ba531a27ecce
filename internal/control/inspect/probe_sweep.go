package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxWaitedInterval is the longest time between blocks at which a sweep waits for them. It does so about ten times.
const maxWaitedInterval = 500 * time.Millisecond

// sweeper runs the sweeps of a probe during one poll.
type sweeper struct {
	ctx        context.Context // of the whole poll, because a sweep takes longer than the requests of other rules
	transport  Transport
	node, peer *poll.Node
	busy       types.Account // one of the load; zero: none is known
}

// canCompare reports whether the nodes should give the same responses. They must have executed all blocks.
func (s sweeper) canCompare() bool {
	_, canConnect := s.transport.(Connector)
	isComparable := func(n *poll.Node) bool { return n.Status.FirstExecutedHeight() <= 1 }

	return canConnect && isComparable(s.node) && isComparable(s.peer)
}

// run continues a sweep, and returns why it is not complete.
func (s sweeper) run(current *sweep) error {
	err := errors.New("it accepts no connection")
	if connector, ok := s.transport.(Connector); ok {
		connector.Connect(s.ctx, s.node, func(node Socket) {
			err = fmt.Errorf("%w: it accepts no connection", errPeer)
			connector.Connect(s.ctx, s.peer, func(peer Socket) { err = current.run(session{node}, session{peer}) })
		})
	}

	return err
}

// isFast reports whether the newest blocks are close together.
func (s sweeper) isFast() bool {
	winners := s.peer.Winners
	if len(winners) < 2 {
		return false
	}

	span := types.Time(winners[0].Time).Sub(types.Time(winners[len(winners)-1].Time))
	return span/time.Duration(len(winners)-1) <= maxWaitedInterval
}

// compare requires that node and peer give the same responses. list asks only the peer, and is called
// until it succeeds once.
func (t trial) compare(list func() ([]request, error)) error {
	if !t.sweeps.canCompare() {
		t.sweep = nil
		return nil
	}

	if t.sweep == nil {
		requests, err := list()
		if err != nil {
			return fmt.Errorf("%w: %w", errPeer, err)
		}
		t.sweep = &sweep{requests: requests, isStrict: t.sweeps.node.Status.Version == t.sweeps.peer.Status.Version}
	}

	if err := t.sweeps.run(t.sweep); err != nil {
		return err
	}
	t.matches += t.sweep.matches
	t.sweep = nil

	return nil
}

// listRequests asks about the records of the first probe, which the node may have had to read from its disk or to
// fetch again since.
func (t trial) listRequests() ([]request, error) {
	p := cmp.Or(t.first, t.probe)
	s := sweepSubject{
		network: t.sweeps.peer.Status, record: p.sign(p.transfer(2, p.stranger())),
		account: p.account(), busy: cmp.Or(t.sweeps.busy, p.account()),
		invalid: p.oddRecords(), isFast: t.sweeps.isFast(),
	}

	record, err := t.peer.Record(t.ctx, s.record.ID())
	if err != nil {
		return nil, err
	}
	winners, err := t.peer.WinnersUpTo(t.ctx, record.Height, 1)
	if err != nil || len(winners) == 0 {
		return nil, cmp.Or(err, errors.New("it lacks the block of the probe"))
	}
	s.block = winners[0]

	if s.network.Height <= s.block.Height { // the streams read two blocks
		return nil, errors.New("it has no block after that of the probe")
	}

	events, err := t.peer.Events(t.ctx, message.EventQuery{Limit: 1})
	if len(events.Events) > 0 {
		s.event = &events.Events[0]
	}

	return s.requests(), err
}
