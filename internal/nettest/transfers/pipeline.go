package transfers

import (
	"cmp"
	"time"

	"github.com/posnet/posnet/node/types"
)

const (
	// rejectionDelay is the pause of a closed loop after a rejection: about as long as a block takes.
	rejectionDelay = 10 * time.Millisecond
	// reconnectDelay is the pause after a node has not responded.
	reconnectDelay = 20 * time.Millisecond
)

// PipelineOptions describe a Pipeline. Package loadgen documents those that it has too. There are no defaults.
type PipelineOptions struct {
	Network        types.Hash
	Keys           []types.PrivateKey
	Senders, Nodes int    // the further nodes are fallbacks
	Seed           uint64 // determines the due times

	Rate, BatchSize         int
	DataBytes               int
	InFlight, TotalInFlight int
	Receiver                func(n int) types.Account
	CommitTimeout           time.Duration
}

// Pipeline is the schedule of measurements: given accounts keep a number of transfers in flight, and senders do not
// wait for responses. Only Open and SignAhead may run concurrently with other calls.
type Pipeline struct {
	tracker
	options PipelineOptions
	payers  []payer // by index of the account
	lanes   []lane  // by index of the sender

	timetable timetable
	isStopped bool
}

type payer struct {
	signed []*transfer // not sent yet: as many as fit in a request, or more
	count  int         // of all that were signed
}

type lane struct {
	ready    []*account // an account once for each new transfer that it may send
	requests int        // sent, for the rate
}

// NewPipeline returns a pipeline. Call Open for each account, and then Start.
func NewPipeline(o PipelineOptions) *Pipeline {
	p := &Pipeline{
		tracker: tracker{network: o.Network, ring: indexes(o.Nodes), commitTimeout: o.CommitTimeout, dataBytes: o.DataBytes},
		options: o, payers: make([]payer, len(o.Keys)), lanes: make([]lane, o.Senders),
	}
	p.options.BatchSize = p.batchLimit(o.BatchSize)
	p.assign(o.Keys, o.Senders)

	for i, s := range p.senders {
		for range o.InFlight {
			p.lanes[i].ready = append(p.lanes[i].ready, s.accounts...)
		}
	}

	return p
}

// Open sets the next nonce of the account with an index, and signs at least presigned transfers.
func (p *Pipeline) Open(index int, nonce uint64, presigned int, now time.Time) {
	p.accounts[index].nonce = nonce
	p.presign(p.accounts[index], presigned, now)
}

// Start sets the time at which the first request is due.
func (p *Pipeline) Start(now time.Time) {
	p.timetable = timetable{start: now, rate: int64(p.options.Rate), seed: p.options.Seed}
}

// Stop ends new transfers. Those in flight are still repeated.
func (p *Pipeline) Stop() { p.isStopped = true }

// IsStopped reports whether Stop was called.
func (p *Pipeline) IsStopped() bool { return p.isStopped }

// SignAhead replaces the signed transfers that a request has used. It takes time, and so is separate from Next.
// It must return before Next is called for the same sender.
func (p *Pipeline) SignAhead(r *Request, now time.Time) {
	for _, t := range r.transfers {
		p.presign(t.account, 0, now)
	}
}

func (p *Pipeline) presign(a *account, count int, now time.Time) {
	payer := &p.payers[a.index]
	for len(payer.signed) < max(count, min(p.options.InFlight, p.options.BatchSize)) {
		r := p.sign(a, p.options.Receiver(payer.count*len(p.accounts)+a.index), now)
		encoded, err := r.MarshalJSON()
		if err != nil {
			panic("transfers: cannot encode a transfer: " + err.Error()) // all fields are valid
		}

		payer.count++
		payer.signed = append(payer.signed, &transfer{account: a, signature: r.Signature, encoded: encoded})
	}
}

// Next returns a request of a sender, which must be passed to Finish. If there is none, it returns when to call
// again. A block or a failure can make a request possible earlier.
func (p *Pipeline) Next(sender int, now time.Time) (*Request, time.Time) {
	s := p.senders[sender]
	l := &p.lanes[sender]

	var due time.Time // in a closed loop, a transfer is due when it is sent
	if p.options.Rate > 0 {
		due = p.timetable.dueTime(int64((l.requests*len(p.senders) + sender) * p.options.BatchSize))
	}
	if wait := max(due.Sub(now), s.resumeAt.Sub(now)); wait > 0 {
		return nil, now.Add(wait)
	}

	batch := p.takeRetries(s, p.options.BatchSize, now)
	for limit := p.requestLimit(s, p.options.BatchSize, now); len(batch) < limit && p.maySendNew(sender); l.ready = l.ready[1:] {
		payer := &p.payers[l.ready[0].index]
		p.add(payer.signed[0], cmp.Or(due, now), now)
		batch = append(batch, payer.signed[0])
		payer.signed = payer.signed[1:]
	}
	if len(batch) == 0 {
		return nil, now.Add(p.commitTimeout / 4)
	}

	l.requests++
	r := s.request(batch, now)
	for _, t := range batch {
		r.Encoded = append(r.Encoded, t.encoded)
	}

	return r, now
}

// maySendNew reports whether a sender may send another new transfer. Each sender has an equal share of
// TotalInFlight, so that a slow node does not collect it all.
func (p *Pipeline) maySendNew(sender int) bool {
	total := p.options.TotalInFlight
	isFull := total > 0 && len(p.senders[sender].pending) >= max(1, total/len(p.senders))

	return len(p.lanes[sender].ready) > 0 && !isFull && !p.isStopped
}

// Finish records the response to a request.
func (p *Pipeline) Finish(r *Request, result Result, now time.Time) {
	switch s := p.senders[r.Sender]; {
	case result == Accepted:
		return
	case !result.IsRefusal():
		s.resumeAt = now.Add(reconnectDelay)
		p.lanes[r.Sender].requests-- // the rate counts what nodes receive
	case p.options.Rate == 0:
		s.resumeAt = now.Add(rejectionDelay)
	}

	p.repeat(r, result, now)
}

// OnBlock accounts for the records of a block, and calls onCommit for each transfer. It must be called once for each
// block, in their order.
func (p *Pipeline) OnBlock(height uint64, records []*types.Record, now time.Time, onCommit func(due, lastSent time.Time)) {
	p.commit(height, records, now, func(t *transfer) {
		l := &p.lanes[t.account.sender.index]
		l.ready = append(l.ready, t.account)
		onCommit(t.due, t.lastSent)
	})
}

// Progress returns the number of different transfers that were sent, those of them that are not committed, and the
// first violation by the network.
func (p *Pipeline) Progress() (sent, inFlight int, err error) {
	return int(p.sent), int(p.sent - p.committed), p.err
}

// Pending returns the number of transfers that were first sent before a time, and are not committed.
func (p *Pipeline) Pending(before time.Time) (count int) {
	for _, s := range p.senders {
		for _, t := range s.pending {
			if t.firstSent.Before(before) {
				count++
			}
		}
	}

	return count
}
