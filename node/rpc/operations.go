package rpc

import (
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

// operation is a row of operations.All with its handler.
type operation struct {
	operations.Operation
	run handler
}

type handler func(*query) (any, error)

// minHeight is the argument of read operations that names the height the node must have reached. It
// provides read-your-writes consistency across nodes.
const minHeight = "minHeight"

// handlers lacks two operations: merges run concurrently, and the genesis is cached.
var handlers = map[message.Op]handler{
	message.OpPool:                runPool,
	message.OpBlocks:              runBlocks,
	message.OpPeers:               runPeers,
	message.OpStatus:              runStatus,
	message.OpValidators:          runValidators,
	message.OpBalance:             runBalance,
	message.OpBlock:               runBlock,
	message.OpRecord:              runRecord,
	message.OpWinners:             runWinners,
	message.OpDraw:                runDraw,
	message.OpFairness:            runFairness,
	message.OpProof:               runProof,
	message.OpEvidence:            runEvidence,
	message.OpValidatorSetChanges: runValidatorSetChanges,
	message.OpSubscribe:           runSubscribe,
	message.OpUnsubscribe:         runUnsubscribe,
	message.OpJoin:                runJoin,
	message.OpLeave:               runLeave,
	message.OpChallenge:           runChallenge,
	message.OpFaults:              runFaults,
	message.OpHistory:             runHistory,
	message.OpStaking:             runStaking,
	message.OpDelegations:         runDelegations,
	message.OpStakes:              runStakes,
	message.OpEvents:              runEvents,
	message.OpMine:                runMine,
	message.OpRounds:              runRounds,
}

var operationNames string

var operationsByName = map[message.Op]*operation{}

func init() {
	var names []message.Op
	for _, o := range operations.All {
		names = append(names, o.Name)
		operationsByName[o.Name] = &operation{Operation: o, run: handlers[o.Name]}
	}
	operationNames = quoteAll(names)
}

// maxPoolPageBytes limits the encoded records of a page of the pool. Only records with data can reach it.
const maxPoolPageBytes = message.MaxPool * types.MaxRecordBytes

// maxPoolOffset exceeds the size of any pool.
const maxPoolOffset = 1_000_000

func runPool(q *query) (any, error) {
	limit := int(q.integer("limit"))
	offset := int(q.integerIn("offset", 0, 0, maxPoolOffset))
	ids := q.boolean("ids", false)
	times := q.boolean("times", false)
	if q.err != nil {
		return nil, q.err
	}

	_, total, err := q.server.backend.Pool(q.ctx, 0)
	if err == nil {
		err = q.useListSlot(min(offset+limit, total))
	}
	if err != nil {
		return nil, err
	}

	records, total, err := q.server.backend.Pool(q.ctx, offset+limit)
	if err != nil {
		return nil, err
	}

	out := message.Pool{Pool: []message.Item{}}
	size := 0
	for _, r := range records[min(offset, len(records)):] {
		size += len(r.Raw())
		if size > maxPoolPageBytes {
			break
		}
		out.Pool = append(out.Pool, message.Item{Record: r, WithID: ids, WithTime: times})
	}
	out.More = max(0, total-offset-len(out.Pool))

	return out, nil
}

func runPeers(q *query) (any, error) {
	peers, err := q.server.backend.Peers(q.ctx)
	response := message.Peers{Peers: peers}
	if roundTrips := q.server.options.RoundTrips; roundTrips != nil {
		response.RoundTrips = roundTrips()
	}

	return response, err
}

func runStatus(q *query) (any, error) {
	status, err := q.server.backend.Status(q.ctx)
	status.Reverts = q.server.options.Reverts
	status.LastRevert = q.server.options.LastRevert
	status.PoolSubscribers = int(q.server.hub.poolSubscribers.Load())
	if faults := q.server.options.Faults; faults != nil {
		status.Faults = faults.Status()
	}
	if status.Faults != nil { // the backend does not know them
		status = q.server.halts.Revise(q.ctx, q.server.backend, status)
	}
	if index := q.server.options.Index; index != nil {
		status.Index = new(q.server.withBackfill(index.Status()))
	}
	if offer := q.server.options.OfferTime; offer != nil {
		if t, ok := offer(); ok {
			status.RecordTime = t.String()
		}
	}
	return status, err
}

func runValidators(q *query) (any, error) {
	height := q.lotteryHeight()
	if q.err != nil {
		return nil, q.err
	}
	return q.server.backend.Validators(q.ctx, height)
}

func runBalance(q *query) (any, error) {
	account := q.account("account")
	if q.err != nil {
		return nil, q.err
	}
	return q.server.backend.Balance(q.ctx, account)
}

func runRecord(q *query) (any, error) {
	id, times := q.hash("id"), q.boolean("times", false)
	if q.err != nil {
		return nil, q.err
	}
	found, err := q.server.backend.Record(q.ctx, id)
	if found.Record != nil {
		item := *found.Record
		item.WithTime = times
		found.Record = &item
	}
	if !times {
		found.Time = 0
	}
	return found, err
}

func runWinners(q *query) (any, error) {
	height := uint64(q.integer("height"))
	withEmpty := q.boolean("empty", true)
	limit, err := q.listLimit()
	if err != nil {
		return nil, err
	}
	if head := q.server.backend.Head(); height > head {
		return nil, message.Errorf(message.StatusNotFound, "There is no block at height %d: the newest has height %d", height, head)
	}

	if !withEmpty {
		winners, err := q.nonEmptyWinners(height, limit)
		return message.Winners{Winners: winners}, err
	}

	winners, err := q.server.backend.Winners(q.ctx, height, limit)
	return message.Winners{Winners: winners}, err
}

func runDraw(q *query) (any, error) {
	height := q.lotteryHeight()
	limit, err := q.listLimit()
	if err != nil {
		return nil, err
	}
	return q.server.backend.Draw(q.ctx, height, limit)
}

func runFairness(q *query) (any, error) { return q.server.backend.Fairness(q.ctx) }

func runEvidence(q *query) (any, error) {
	evidence, err := q.server.backend.Evidence(q.ctx, message.MaxEvidence)
	proposals := q.server.backend.ProposalEvidence(message.MaxEvidence)

	return message.EvidenceList{Evidence: evidence, Proposals: proposals}, err
}

func runValidatorSetChanges(q *query) (any, error) {
	from := max(1, q.integer("from"))
	limit, err := q.listLimit()
	if err != nil {
		return nil, err
	}
	changes, err := q.server.backend.ValidatorSetChanges(q.ctx, uint64(from), limit)
	return message.ValidatorSetChanges{ValidatorSetChanges: changes}, err
}

// listLimit reads the argument limit, and waits for a list slot if it is large. The error can be that of
// an argument that was read before.
func (q *query) listLimit() (int, error) {
	limit := int(q.integer("limit"))
	if q.err != nil {
		return 0, q.err
	}
	return limit, q.useListSlot(limit)
}

// lotteryHeight reads a height whose draw is known: up to Head+1, which 0 stands for.
func (q *query) lotteryHeight() uint64 {
	height := uint64(q.integer("height"))
	if head := q.server.backend.Head(); q.err == nil && height > head+1 {
		q.err = message.Errorf(message.StatusNotFound, "Height %d is not known yet: the current height is %d", height, head+1)
	}
	return height
}

// FaultInjector disturbs the connections to other validators, for tests. Its errors are of type
// *message.Error.
type FaultInjector interface {
	// Challenge returns a challenge for the next order.
	Challenge() message.Challenge
	// Apply verifies an order and replaces the current faults.
	Apply(*message.FaultOrder) (message.FaultStatus, error)
	// AcceptMining verifies an order to mine, which uses the same challenges. head is the height of the newest block.
	AcceptMining(o *message.MiningOrder, head uint64) error
	// Status returns the current faults; nil: there are none.
	Status() *message.FaultStatus
}

var errNoFaults = message.Errorf(message.StatusForbidden, "This node follows no orders of tests")

func runChallenge(q *query) (any, error) {
	if q.server.options.Faults == nil {
		return nil, errNoFaults
	}
	return q.server.options.Faults.Challenge(), nil
}

func runFaults(q *query) (any, error) {
	if q.server.options.Faults == nil {
		return nil, errNoFaults
	}
	o := &message.FaultOrder{Challenge: message.Challenge{Network: q.hash("network"), Challenge: q.hash("challenge")}}
	q.text("signature", o.Signature.UnmarshalText)
	q.text("test", func(text []byte) error { o.Test = string(text); return nil })
	q.decode("disconnect", `an array of names, such as ["dave"]`, &o.Disconnect)
	q.decode("cut", `an array of names, such as ["dave"]`, &o.Cut)
	q.decode("notices", `an array of objects with "fault" and "until"`, &o.Notices)
	q.decode("delay", `nanoseconds by name, such as {"dave": 200000000}`, &o.Delay)
	o.Duration = time.Duration(q.integer("duration"))
	o.Equivocate = q.boolean("equivocate", false)
	o.Withhold = q.boolean("withhold", false)
	o.Censor = q.boolean("censor", false)
	o.Forge = q.boolean("forge", false)
	if q.err != nil {
		return nil, q.err
	}
	return q.server.options.Faults.Apply(o)
}

func runProof(q *query) (any, error) {
	id := q.hash("id")
	if q.err != nil {
		return nil, q.err
	}
	found, err := q.server.backend.Record(q.ctx, id)
	if err != nil {
		return nil, err
	}
	if found.State != message.Committed {
		return nil, message.Errorf(message.StatusNotFound, "The record %s is %s: only a committed one has a proof", id, found.State)
	}
	b, certificate, err := q.server.backend.BlockOutline(found.Height)
	if err != nil {
		return nil, err
	}
	set, err := q.server.backend.ValidatorSet(q.ctx, found.Height)
	if err != nil {
		return nil, err
	}
	path, err := q.server.backend.MerkleProof(found.Height, int(found.Index))
	if err != nil {
		return nil, err
	}
	return message.Proof{
		ID: id, Height: found.Height, Index: found.Index, Count: b.Header.Records, Root: b.Header.RecordsRoot,
		Path: append([]types.Hash{}, path...), Header: message.NewHeader(&b.Header), Certificate: certificate, Validators: set.List(),
	}, nil
}
