package inspect_test

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A defect is how a probedNode deviates from the protocol.
type defect string

// The first defects are also the reasons for which a correct node refuses a record.
const (
	noFaucetLimit   defect = "above the limit of the faucet"
	noTimeLimit     defect = "in the future"
	anyKey          defect = "not signed by its sender"
	anyNetwork      defect = "signed for another network"
	noDataLimit     defect = "too much data"
	anyAuthority    defect = "not signed by the authority"
	reusesNonces    defect = "its nonce is used"
	replacesWaiting defect = "its nonce is taken"

	refusesAll       defect = "refuses all records"
	overloaded       defect = "neither accepts nor refuses invalid records"
	sendsNothing     defect = "passes no records on"
	receivesNothing  defect = "takes no records from peers"
	keepsPartOfLists defect = "keeps the records before an invalid one"
	acceptsLists     defect = "refuses no list"
	postponesLists   defect = "refuses lists only for now"
	staleNonce       defect = "leaves records out of the pending nonce"
	wrongBalance     defect = "reports a token too many after transfers"
	wrongNonce       defect = "reports a nonce too low after transfers"
	commitsOverdraft defect = "commits an overdraft"
	keepsOverdraft   defect = "keeps an overdraft in its pool"
	refusesOverdraft defect = "refuses an overdraft at once" // which is allowed
	neverProposes    defect = "never proposes"
	proposesEmpty    defect = "proposes only empty blocks"
)

const (
	faucetMax    = 100
	maxDataBytes = 16
)

// probedNetwork has a node and its peer, which share a small model of the ledger. Each poll is followed by a block.
type probedNetwork struct {
	*script
	transport  inspect.Transport
	order      nettest.ProbeOrder
	node, peer *probedNode

	interval time.Duration // between the times of two blocks
	blocks   map[uint64]message.Winner
	pool     []*types.Record
	records  map[types.Hash]message.Record
	accounts map[types.Account]message.Balance
}

func newProbedNetwork(d defect) *probedNetwork {
	p := &probedNetwork{
		script: newScript(5), interval: time.Second, blocks: map[uint64]message.Winner{5: {Validator: "v0", Records: 1}},
		records: map[types.Hash]message.Record{}, accounts: map[types.Account]message.Balance{},
	}
	p.transport = p.script
	p.Targets = p.Targets[:2]
	p.order = nettest.ProbeOrder{Node: "v0", Time: types.TimeOf(time.Unix(1_000_000, 0))}

	p.node = p.addNode("v0", d)
	p.peer = p.addNode("v1", "")

	return p
}

func (p *probedNetwork) addNode(name string, d defect) *probedNode {
	n := &probedNode{Node: p.Nodes[name], network: p, defect: d, known: map[types.Hash]bool{}}
	n.Report.ProtocolVersion = 1
	n.Report.Params.FaucetMax = faucetMax
	n.Report.Params.MaxDataBytes = maxDataBytes
	n.AlterBlock = func(w *message.Winner) {
		w.Validator = p.blocks[w.Height].Validator
		w.Records = p.blocks[w.Height].Records
		w.Time = message.Timestamp(time.Duration(1000+w.Height) * p.interval)
	}

	p.Clients[name] = n
	return n
}

// poll continues the probe, and makes no block.
func (p *probedNetwork) poll() nettest.ProbeResult {
	p.PollAfter(time.Second)

	orders := nettest.LedgerOrders{Blocks: noNewBlocks, Probe: p.order}
	return p.inspector.Ledger(context.Background(), p.transport, p.Poller.View(), orders).Probe
}

// probe continues it until it has a verdict, or for some polls.
func (p *probedNetwork) probe(polls int) (r nettest.ProbeResult) {
	for range polls {
		if r = p.poll(); r.Rule == "" || r.IsBroken {
			break
		}
		p.commitBlock()
	}

	return r
}

// commitBlock executes the records whose turn it is.
func (p *probedNetwork) commitBlock() {
	p.ChangeAll(func(n *polltest.Node) { n.Report.Height++ })
	height := p.node.Report.Height
	block := message.Winner{Validator: "v0"}

	for {
		i := slices.IndexFunc(p.pool, func(r *types.Record) bool { return r.IsMint() || r.Nonce == p.accounts[r.Sender].Nonce })
		if i < 0 {
			break
		}

		state := p.execute(p.pool[i])
		p.records[p.pool[i].ID()] = message.Record{State: state, Height: height}
		p.pool = slices.Delete(p.pool, i, i+1)
		if state == message.Committed && p.node.defect != proposesEmpty {
			block.Records++
		}
	}

	if p.node.defect == neverProposes {
		block.Validator = "v1"
	}
	p.blocks[height] = block
}

func (p *probedNetwork) execute(r *types.Record) message.RecordState {
	if sender := p.accounts[r.Sender]; !r.IsMint() {
		switch {
		case sender.Balance >= r.Amount:
			p.accounts[r.Sender] = message.Balance{Balance: sender.Balance - r.Amount, Nonce: sender.Nonce + 1}
		case p.node.defect == keepsOverdraft:
			return message.Pooled
		case p.node.defect != commitsOverdraft:
			return message.Dropped
		}
	}

	receiver := p.accounts[r.Receiver]
	receiver.Balance += r.Amount
	p.accounts[r.Receiver] = receiver

	return message.Committed
}

func (p *probedNetwork) isWaiting(sender types.Account, nonce uint64) bool {
	return slices.ContainsFunc(p.pool, func(r *types.Record) bool { return r.Sender == sender && r.Nonce == nonce })
}

// violation returns the rule that a new record breaks; empty: none.
func (p *probedNetwork) violation(r *types.Record) defect {
	key, _ := r.Sender.Key()
	isSignedFor := func(network types.Hash) bool { return types.VerifySignature(key, r.SignBytes(network), r.Signature) }

	switch {
	case r.Type == types.StakeChange:
		return anyAuthority
	case r.IsMint() && r.Amount > faucetMax:
		return noFaucetLimit
	case r.IsMint() && r.Time.Sub(p.order.Time) > time.Hour:
		return noTimeLimit
	case r.IsMint():
		return ""
	case len(r.Data) > maxDataBytes:
		return noDataLimit
	case !isSignedFor(polltest.NetworkID):
		if isSignedFor(types.Hash{}) {
			return anyNetwork
		}
		return anyKey
	case r.Nonce < p.accounts[r.Sender].Nonce:
		return reusesNonces
	case p.isWaiting(r.Sender, r.Nonce):
		return replacesWaiting
	}

	return ""
}

type probedNode struct {
	*polltest.Node
	network *probedNetwork
	defect  defect
	known   map[types.Hash]bool
	events  []message.ChainEvent
}

func (n *probedNode) refusal(r *types.Record) defect {
	sender := n.network.accounts[r.Sender]
	if n.defect == refusesAll || n.defect == refusesOverdraft && sender.Nonce > 0 && sender.Balance < r.Amount {
		return n.defect
	}
	if violation := n.network.violation(r); violation != n.defect {
		return violation
	}

	return ""
}

func (n *probedNode) SubmitRecord(_ context.Context, r *types.Record) string {
	if n.known[r.ID()] {
		return ""
	}
	if refusal := n.refusal(r); refusal != "" {
		if n.defect == overloaded {
			return ""
		}
		return string(refusal)
	}

	p := n.network
	p.pool = append(p.pool, r)
	p.records[r.ID()] = message.Record{State: message.Pooled}

	for _, receiver := range []*probedNode{p.node, p.peer} {
		receiver.known[r.ID()] = receiver == n || n.defect != sendsNothing && receiver.defect != receivesNothing
	}
	return ""
}

// Do has only the operation merge.
func (n *probedNode) Do(ctx context.Context, op message.Op, args, _ any) error {
	if op != message.OpMerge {
		return io.EOF
	}

	list := args.(object)["pool"].([]*types.Record)
	switch {
	case n.defect == postponesLists:
		return message.Errorf(message.StatusTooManyRequests, "later")
	case n.defect == acceptsLists, !slices.ContainsFunc(list, func(r *types.Record) bool { return n.refusal(r) != "" }):
		return nil
	case n.defect == keepsPartOfLists:
		n.SubmitRecord(ctx, list[0])
	}

	return message.Errorf(message.StatusBadRequest, "invalid")
}

func (n *probedNode) Record(_ context.Context, id types.Hash) (message.Record, error) {
	if !n.known[id] {
		return message.Record{}, message.Errorf(message.StatusNotFound, "unknown")
	}

	return n.network.records[id], nil
}

func (n *probedNode) Balance(_ context.Context, a types.Account) (message.Balance, error) {
	b := n.network.accounts[a]
	b.PendingNonce = b.Nonce
	for n.network.isWaiting(a, b.PendingNonce) && n.defect != staleNonce {
		b.PendingNonce++
	}

	switch {
	case b.Nonce > 0 && n.defect == wrongBalance:
		b.Balance++
	case b.Nonce > 0 && n.defect == wrongNonce:
		b.Nonce--
	}

	return b, nil
}

func (n *probedNode) Events(context.Context, message.EventQuery) (message.EventPage, error) {
	return message.EventPage{Events: n.events}, nil
}
