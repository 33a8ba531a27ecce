package nodemonitor

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/timing"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// requestTimeout of all requests to one node during a poll, including a new connection. A
	// node that exceeds it does not count as online. If it responded before, it keeps its status
	// until the second timeout in a row. Responses take milliseconds.
	requestTimeout = 2 * time.Second
	// maxReferenceBlocks is the number of nodes that are compared at their own height per
	// poll, because they are too far behind to have recent blocks in common with the others.
	maxReferenceBlocks = 8
	// catchUpTime is how long a node may take to get the blocks that the others have.
	catchUpTime = 2500 * time.Millisecond
	// maxInitialLag is the number of blocks by which a node may be behind the others in the
	// first poll, because nodes do not respond at the same moment.
	maxInitialLag = 10
	// maxTestWinners is the number of blocks of which a test can see the round per poll. They fit listLimits.
	maxTestWinners = 200
)

// In a cluster, tenants choose the image of the nodes. A response that exceeds these limits
// closes the connection, and the node counts as offline.
var (
	// statusLimits of a status, which has up to 7 KiB, 12 KiB of faults and 6 KiB of equivocators, and of
	// ten winners.
	statusLimits = client.Limits{Bytes: 32 << 10, Values: 2048}
	// listLimits of the validators, the pools, the fairness audit and the evidence of the largest network.
	listLimits = client.Limits{Bytes: 256 << 10, Values: 8192}
)

// Options adapts a Poller to its caller.
type Options struct {
	// Trusted removes the limits of responses, and requests all new blocks instead of the
	// newest ten. It is for nodes that the caller started itself.
	Trusted bool
	// OnDisconnect is called when a node closes its connection; nil: not needed.
	OnDisconnect func()
}

// Poller polls the nodes of one network. It keeps one connection to each. It must not be used
// concurrently.
type Poller struct {
	timingHolder //nolint:unused // package timing reads it

	options Options
	network Network
	nodes   []*node
	wg      sync.WaitGroup // connections that are being closed or watched

	head            *node          // with the confirmed height at the last poll; nil: no node responded
	confirmedHeight uint64         // of the last head
	required        requiredHeight // of a node that counts as online

	// Lists of the last head, see fetchLists.
	listsHead     types.Hash
	evidenceCount int
	validators    *message.Validators
	staking       *message.Staking
	fairness      *message.Fairness
	evidence      message.EvidenceList
}

// timingHolder has an unexported name, so that the fields that embed it have one.
type timingHolder = timing.Holder //nolint:unused // package timing reads the fields

// NewPoller returns a poller without connections.
func NewPoller(o Options) *Poller { return &Poller{options: o} }

func (p *Poller) now() time.Time { return timing.Of(p).Clock.Now() }

func (p *Poller) timeout() time.Duration { return cmp.Or(timing.Of(p).RequestTimeout, requestTimeout) }

// Close closes all connections.
func (p *Poller) Close() {
	for _, n := range p.nodes {
		p.disconnect(n)
	}
	p.wg.Wait()
}

// Poll requests the status of every node. A node that does not respond is offline, which is not
// an error. If ctx ends meanwhile, the result is incomplete.
func (p *Poller) Poll(ctx context.Context, n Network) *Snapshot {
	p.updateNodes(n)
	var wg sync.WaitGroup
	for _, one := range p.nodes {
		if one.Address != "" {
			wg.Go(func() { p.pollNode(ctx, one) })
		}
	}
	wg.Wait()
	now := p.now()
	for _, one := range p.nodes {
		one.history.Record(&one.Node.Node, now)
	}
	if p.head = p.findHead(); p.head != nil {
		_ = p.withHead(ctx, p.fetchTestWinners) // the newest ten remain
		p.confirmedHeight = p.head.Status.Height
		p.required.update(p.confirmedHeight, now)
		_ = p.withHead(ctx, p.fetchReferenceBlocks) // returns no error
		_ = p.withHead(ctx, p.fetchLists)           // the next poll tries again
	}
	return p.snapshot()
}

func (p *Poller) snapshot() *Snapshot {
	s := &Snapshot{Time: p.now(), Nodes: make([]Node, len(p.nodes)), Validators: p.validators, Fairness: p.fairness}
	s.Staking = p.staking
	s.Evidence = p.evidence.Evidence
	s.ProposalEvidence = p.evidence.Proposals

	for i, n := range p.nodes {
		n.Online = n.Status != nil && !n.timedOut && n.Status.Ready && n.Status.Voting && n.Status.Height >= p.required.height
		s.Nodes[i] = n.Node
		if n == p.head {
			s.Head = &s.Nodes[i]
		}
	}
	return s
}

// isComplete reports whether no node timed out during the last poll, and the head has sent its lists.
func (p *Poller) isComplete() bool {
	return !slices.ContainsFunc(p.nodes, func(n *node) bool { return n.timedOut }) && (p.head == nil || p.validators != nil)
}

func (p *Poller) findHead() *node {
	list := make([]conditions.Node, len(p.nodes))
	for i, n := range p.nodes {
		list[i] = n.Node.Node
	}
	head := conditions.ConfirmedHead(list, p.validators)
	if head == nil {
		return nil
	}
	return p.nodes[slices.IndexFunc(p.nodes, func(n *node) bool { return n.Name == head.Name })]
}

// updateNodes keeps the state of targets that did not change.
func (p *Poller) updateNodes(n Network) {
	old := p.nodes
	p.network, p.nodes = n, nil
	for _, t := range n.Targets {
		i := slices.IndexFunc(old, func(o *node) bool {
			return o.Name == t.Name && o.Key == t.Key && o.Address == t.Address && o.Pod == t.Pod
		})
		if i < 0 {
			p.nodes = append(p.nodes, newNode(t))
			continue
		}
		old[i].Stake = t.Stake
		p.nodes = append(p.nodes, old[i])
		old = slices.Delete(old, i, i+1)
	}
	for _, removed := range old {
		p.disconnect(removed)
	}
}

// requiredHeight is the height that a node must have to count as caught up. The node's own
// report is not enough: an isolated node cannot know that it is behind.
type requiredHeight struct {
	height    uint64
	next      uint64 // the confirmed height at updatedAt
	updatedAt time.Time
}

func (r *requiredHeight) update(confirmed uint64, now time.Time) {
	switch {
	case r.updatedAt.IsZero():
		r.height, r.next, r.updatedAt = min(confirmed, 1), confirmed, now
		if confirmed > maxInitialLag {
			r.height = confirmed - maxInitialLag
		}
	case now.Sub(r.updatedAt) >= catchUpTime:
		r.height, r.next, r.updatedAt = r.next, confirmed, now
	}
}

// fetchReferenceBlocks requests the head's blocks at the heights of nodes that are far behind,
// so that their chains can be compared.
func (p *Poller) fetchReferenceBlocks(ctx context.Context, c *client.Client) error {
	p.head.Blocks = map[uint64]types.Hash{}
	for _, n := range p.nodes {
		if n.Status == nil || n.Status.Height == 0 || n.Status.Height+uint64(len(p.head.Winners)) > p.head.Status.Height || len(p.head.Blocks) == maxReferenceBlocks {
			continue
		}
		winners, err := c.WinnersUpTo(ctx, n.Status.Height, 1)
		if err != nil {
			continue // the head may have pruned this block
		}
		for _, w := range winners {
			p.head.Blocks[w.Height] = w.Hash
		}
	}
	return nil
}

// fetchLists requests what one node can report of the whole network, if it may have changed. On
// failure the lists stay as they are until the next poll.
func (p *Poller) fetchLists(ctx context.Context, c *client.Client) error {
	status := p.head.Status
	if p.listsHead == status.HeadHash && p.evidenceCount == status.Evidence {
		return nil
	}
	validators, err := c.Validators(ctx, 0)
	if err != nil {
		return err
	}
	fairness, err := c.Fairness(ctx)
	if err != nil {
		return err
	}
	if !p.options.Trusted {
		fairness.Participants = nil // up to 1000 guests, which the status does not show
	}
	if p.evidenceCount != status.Evidence {
		if err := p.fetchEvidence(ctx, c); err != nil {
			return err
		}
	}
	if status.Params.Staking.Enabled() {
		staking, err := c.Staking(ctx)
		if err != nil {
			return err
		}
		p.staking = &staking
	}
	p.listsHead, p.evidenceCount, p.validators, p.fairness = status.HeadHash, status.Evidence, &validators, &fairness
	return nil
}

// fetchEvidence keeps the longest lists of valid evidence: a node that lost its disk has less.
func (p *Poller) fetchEvidence(ctx context.Context, c *client.Client) error {
	var list message.EvidenceList
	if err := c.Do(ctx, message.OpEvidence, nil, &list); err != nil {
		return err
	}

	id := p.network.ID
	votes := slices.DeleteFunc(list.Evidence, func(e message.Evidence) bool { return !isValidEvidence(e, id) })
	if len(votes) > len(p.evidence.Evidence) {
		p.evidence.Evidence = votes
	}

	proposals := slices.DeleteFunc(list.Proposals, func(e message.ProposalEvidence) bool { return !e.Valid(id) })
	if len(proposals) > len(p.evidence.Proposals) {
		p.evidence.Proposals = proposals
	}
	return nil
}

// fetchTestWinners extends the winners of the head on a fast chain, so that a test sees every block. They cover
// two polls, because a busy operator can skip one.
func (p *Poller) fetchTestWinners(ctx context.Context, c *client.Client) error {
	height := p.head.Status.Height
	count := min(2*(height-min(height, p.confirmedHeight)), height, maxTestWinners)
	if !p.network.IsTested || count <= uint64(len(p.head.Winners)) {
		return nil
	}

	winners, err := c.WinnersUpTo(ctx, height, int(count))
	if err == nil {
		p.head.Winners = winners
	}
	return err
}

// withHead sends requests to the node with the confirmed height, if it responds. Their responses
// may be lists.
func (p *Poller) withHead(ctx context.Context, request func(context.Context, *client.Client) error) error {
	if p.head == nil || p.head.client == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()
	p.head.client.SetLimits(p.limits(listLimits))
	defer p.head.client.SetLimits(p.limits(statusLimits))
	return request(ctx, p.head.client)
}

// isValidEvidence reports whether evidence proves an equivocation. A faulty node could invent it.
func isValidEvidence(e message.Evidence, network types.Hash) bool {
	votes := types.Evidence{First: e.First, Second: e.Second}
	return e.Validator == e.First.Validator && e.Height == e.First.Height && votes.Valid(network)
}

func (p *Poller) limits(l client.Limits) client.Limits {
	if p.options.Trusted {
		return client.Limits{}
	}
	return l
}
