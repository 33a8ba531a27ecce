package simnet

import (
	"context"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// transport implements inspect.Transport with direct calls of the nodes.
type transport struct{ network *network }

func (t transport) Query(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Client)) {
	if c := t.network.client(n.Name); c != nil {
		requests(ctx, c)
	}
}

func (t transport) Broadcast(_ context.Context, nodes []*poll.Node, r *types.Record) {
	for _, n := range nodes {
		_ = t.network.Merge(t.network.index(n.Name), r) // the next poll submits it again
	}
}

// client returns the client API of a node; nil: it does not run.
func (n *network) client(name string) poll.Client {
	b := n.backend(name)
	if b == nil {
		return nil
	}

	return nodeClient{Backend: b, network: n, name: name}
}

// nodeClient implements poll.Client. It adds to the engine what the server of a real node adds.
type nodeClient struct {
	*engine.Backend
	network *network
	name    string
}

func (c nodeClient) Status(ctx context.Context) (message.Status, error) {
	s, err := c.Backend.Status(ctx)
	s.Faults = c.network.faultStatus(c.name)

	return s, err
}

func (c nodeClient) WinnersUpTo(ctx context.Context, height uint64, limit int) ([]message.Winner, error) {
	winners, err := c.Winners(ctx, height, limit)

	return winners, withStatus(err)
}

func (c nodeClient) Events(ctx context.Context, q message.EventQuery) (message.EventPage, error) {
	page, err := c.Backend.Events(ctx, q)

	return page, withStatus(err)
}

// withStatus gives the error for something that a node lacks the status that the server of a real node does.
func withStatus(err error) error {
	if kind := errdefs.KindOf(err); kind == errdefs.NotFound || kind == errdefs.Pruned {
		return message.Errorf(message.StatusNotFound, "%v", err)
	}

	return err
}

func (c nodeClient) EvidenceList(ctx context.Context) (message.EvidenceList, error) {
	votes, err := c.Evidence(ctx, message.MaxEvidence)

	return message.EvidenceList{Evidence: votes, Proposals: c.ProposalEvidence(message.MaxEvidence)}, err
}

func (c nodeClient) SubmitRecord(_ context.Context, r *types.Record) string {
	if err := c.network.Merge(c.network.index(c.name), r); mergeResult(err) == transfers.Invalid {
		return err.Error()
	}

	return ""
}

// authorityClient implements stakesync.Node. It gives errors the status that the server of a real node does.
type authorityClient struct{ nodeClient }

func (c authorityClient) Record(ctx context.Context, id types.Hash) (message.Record, error) {
	record, err := c.Backend.Record(ctx, id)

	return record, withStatus(err)
}

func (c authorityClient) Merge(_ context.Context, records ...*types.Record) error {
	err := c.network.Merge(c.network.index(c.name), records...)
	if mergeResult(err) == transfers.Invalid {
		return message.Errorf(message.StatusBadRequest, "%v", err)
	}

	return err
}
