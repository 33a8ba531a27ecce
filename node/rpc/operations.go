package rpc

import (
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type operation struct {
	name               message.Op
	required, optional []string // names of the arguments
	alternative        string   // an optional argument that replaces the required ones
	run                func(*query) (any, error)
	needsConnection    bool // the operation changes the state of a websocket
}

// minHeight is the argument of read operations that names the height the node must have reached. It
// provides read-your-writes consistency across nodes.
const minHeight = "minHeight"

// operations is the API. Two have no function here: merges run concurrently, and the genesis is cached.
var operations = []*operation{
	{name: message.OpPool, optional: []string{"limit", "ids", "times", "offset"}, run: runPool},
	{name: message.OpMerge, required: []string{"pool"}, optional: []string{"details"}},
	{name: message.OpBlocks, optional: []string{"start", "limit", "items", "ids", "times", "certified", minHeight}, run: runBlocks},
	{name: message.OpPeers, run: runPeers},
	{name: message.OpStatus, run: runStatus},
	{name: message.OpValidators, optional: []string{"height"}, run: runValidators},
	{name: message.OpBalance, required: []string{"account"}, optional: []string{minHeight}, run: runBalance},
	{
		name: message.OpBlock, required: []string{"height"}, alternative: "hash", run: runBlock,
		optional: []string{"items", "ids", "times", "certified", minHeight, "hash", "offset", "limit"},
	},
	{name: message.OpRecord, required: []string{"id"}, optional: []string{"times", minHeight}, run: runRecord},
	{name: message.OpWinners, optional: []string{"height", "limit", minHeight, "empty"}, run: runWinners},
	{name: message.OpDraw, optional: []string{"height", "limit"}, run: runDraw},
	{name: message.OpFairness, run: runFairness},
	{name: message.OpProof, required: []string{"id"}, optional: []string{minHeight}, run: runProof},
	{name: message.OpEvidence, run: runEvidence},
	{name: message.OpGenesis},
	{name: message.OpValidatorSetChanges, optional: []string{"from", "limit"}, run: runValidatorSetChanges},
	{
		name: message.OpSubscribe, required: []string{"topics"}, run: runSubscribe, needsConnection: true,
		optional: []string{"from", "account", "validator", "kinds"},
	},
	{name: message.OpUnsubscribe, required: []string{"topics"}, run: runUnsubscribe, needsConnection: true},
	{
		name: message.OpJoin, required: []string{"balance", "bpm"}, optional: []string{"lease", "token"},
		run: runJoin, needsConnection: true,
	},
	{name: message.OpLeave, required: []string{"token"}, run: runLeave, needsConnection: true},
	{name: message.OpChallenge, run: runChallenge},
	{
		name: message.OpFaults, required: []string{"network", "challenge", "signature"},
		optional: []string{"test", "disconnect", "delay", "duration", "equivocate", "withhold", "censor", "cut", "notices"},
		run:      runFaults,
	},
	{
		name: message.OpHistory, required: []string{"account"}, optional: []string{"limit", "cursor", minHeight},
		run: runHistory,
	},
	{name: message.OpStaking, optional: []string{minHeight}, run: runStaking},
	{name: message.OpDelegations, required: []string{"account"}, optional: []string{minHeight}, run: runDelegations},
	{name: message.OpStakes, optional: []string{"from", "to", "limit"}, run: runStakes},
	{
		name: message.OpEvents, run: runEvents,
		optional: []string{"account", "validator", "kinds", "from", "to", "newest", "limit", "cursor", minHeight},
	},
	{
		name: message.OpMine, required: []string{"network", "challenge", "signature", "height"},
		optional: []string{"duration", "absent"}, run: runMine,
	},
}

var operationNames string

var operationsByName = map[message.Op]*operation{}

func init() {
	var names []message.Op
	for _, o := range operations {
		names = append(names, o.name)
		operationsByName[o.name] = o
	}
	operationNames = quoteAll(names)
}

// maxPoolPageBytes limits the encoded records of a page of the pool. Only records with data can reach it.
const maxPoolPageBytes = message.MaxPool * types.MaxRecordBytes

// maxPoolOffset exceeds the size of any pool.
const maxPoolOffset = 1_000_000

func runPool(q *query) (any, error) {
	limit := int(q.integer("limit", message.DefaultPool, 1, message.MaxPool))
	offset := int(q.integer("offset", 0, 0, maxPoolOffset))
	ids := q.boolean("ids", false)
	times := q.boolean("times", false)
	if q.err != nil {
		return nil, q.err
	}
	if err := q.useListSlot(offset); err != nil {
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

	return out, q.useListSlot(len(out.Pool))
}

func runPeers(q *query) (any, error) {
	peers, err := q.server.backend.Peers(q.ctx)
	return message.Peers{Peers: peers}, err
}

func runStatus(q *query) (any, error) {
	status, err := q.server.backend.Status(q.ctx)
	if faults := q.server.options.Faults; faults != nil {
		status.Faults = faults.Status()
	}
	if status.Faults != nil { // the backend does not know them
		status.Halt = q.server.halts.Query(q.ctx, q.server.backend, status)
	}
	if index := q.server.options.Index; index != nil {
		status.Index = new(index.Status())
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
	return found, err
}

func runWinners(q *query) (any, error) {
	height := uint64(q.integer("height", 0, 0, int64(types.MaxAmount)))
	withEmpty := q.boolean("empty", true)
	limit, err := q.listLimit(message.DefaultWinners, message.MaxWinners)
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
	limit, err := q.listLimit(message.DefaultOrder, message.MaxOrder)
	if err != nil {
		return nil, err
	}
	return q.server.backend.Draw(q.ctx, height, limit)
}

func runFairness(q *query) (any, error) { return q.server.backend.Fairness(q.ctx) }

func runEvidence(q *query) (any, error) {
	evidence, err := q.server.backend.Evidence(q.ctx, message.MaxEvidence)
	list := message.EvidenceList{Evidence: evidence}

	if backend, ok := q.server.backend.(proposalEvidenceBackend); ok {
		list.Proposals = backend.ProposalEvidence(message.MaxEvidence)
	}

	return list, err
}

func runValidatorSetChanges(q *query) (any, error) {
	from := q.integer("from", 1, 1, int64(types.MaxAmount))
	limit, err := q.listLimit(message.DefaultValidatorSetChanges, message.MaxValidatorSetChanges)
	if err != nil {
		return nil, err
	}
	changes, err := q.server.backend.ValidatorSetChanges(q.ctx, uint64(from), limit)
	return message.ValidatorSetChanges{ValidatorSetChanges: changes}, err
}

// listLimit reads the argument limit, and waits for a list slot if it is large. The error can be that of
// an argument that was read before.
func (q *query) listLimit(defaultValue, most int64) (int, error) {
	limit := int(q.integer("limit", defaultValue, 1, most))
	if q.err != nil {
		return 0, q.err
	}
	return limit, q.useListSlot(limit)
}

// lotteryHeight reads a height whose draw is known: up to Head+1, which 0 stands for.
func (q *query) lotteryHeight() uint64 {
	height := uint64(q.integer("height", 0, 0, int64(types.MaxAmount)))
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
	o.Duration = time.Duration(q.integer("duration", 0, 0, int64(types.MaxAmount)))
	o.Equivocate = q.boolean("equivocate", false)
	o.Withhold = q.boolean("withhold", false)
	o.Censor = q.boolean("censor", false)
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
	b, certificate, err := q.readBlock(found.Height)
	if err != nil {
		return nil, err
	}
	set, err := q.server.backend.ValidatorSet(q.ctx, found.Height)
	if err != nil {
		return nil, err
	}
	path := types.MerkleProof(b.IDs(), int(found.Index))
	return message.Proof{
		ID: id, Height: found.Height, Index: found.Index, Count: b.Header.Records, Root: b.Header.RecordsRoot,
		Path: append([]types.Hash{}, path...), Header: message.NewHeader(&b.Header), Certificate: certificate, Validators: set.List(),
	}, nil
}
