package inspect

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

// request is an entry of a sweep.
type request struct {
	op   message.Op
	args arguments

	pages      string // the field of a list whose pages are all read; empty: there is one response
	frames     int    // the number of frames to read from a subscription
	isOrder    bool   // it needs a challenge of the node
	checksWait bool   // it is sent only to the tested node, with a minHeight that this must wait for

	local  string // fields that may differ between correct nodes in addition to localFields, separated by spaces
	sender string // keeps only the records of this account in a pool
}

// localFields may differ between correct nodes at the same height. Each node stores the precommits that it has
// received first, and may not know the name of a former validator.
var localFields = map[message.Op]string{
	message.OpPool:                "more pool.prev_hash",
	message.OpBlock:               "name certificate.round certificate.signatures",
	message.OpBlocks:              "blocks.name blocks.certificate.round blocks.certificate.signatures",
	message.OpPeers:               "peers.*",
	message.OpValidators:          "validators.online validators.height validators.voteHeight",
	message.OpBalance:             "pendingNonce queued",
	message.OpWinners:             "winners.validator winners.commitTime winners.commitRound",
	message.OpDraw:                "winner participants.name order.name",
	message.OpFairness:            "participants.name",
	message.OpEvidence:            "evidence proposals",
	message.OpValidatorSetChanges: "handovers.certificate.round handovers.certificate.signatures",
	message.OpSubscribe:           "head index block.name winner.validator winner.commitTime winner.commitRound",
	message.OpUnsubscribe:         "height head",
	message.OpChallenge:           "challenge",
	message.OpHistory:             "next",
	message.OpEvents:              "next",
	message.OpRounds:              "node state step resumed start durationMs totalStake quorumStake validators rounds",
}

// chainFields of a status follow from the chain. All others describe the node.
var chainFields = strings.Fields("network networkId height headHash headTime validators totalStake guests totals params protocolVersion")

// normalize removes from a result what may differ between correct nodes. raw is its JSON.
func (r request) normalize(result object, raw json.RawMessage) {
	r.deleteLocalFields(result)

	switch list, isList := result["pool"].([]any); {
	case r.op == message.OpStatus:
		maps.DeleteFunc(result, func(name string, _ any) bool { return !slices.Contains(chainFields, name) })
	case r.op == message.OpProof:
		result["certificate"] = describeCertificate(raw)
	case r.sender != "" && isList:
		result["pool"] = slices.DeleteFunc(list, func(item any) bool {
			fields, _ := item.(object)
			return fields["sender"] != r.sender
		})
	}
}

func (r request) deleteLocalFields(value object) {
	for path := range strings.FieldsSeq(localFields[r.op] + " " + r.local) {
		deleteField(value, path)
	}
}

// sweepSubject is what a sweep asks about.
type sweepSubject struct {
	network *message.Status

	record  *types.Record // a committed transfer
	block   message.Winner
	account types.Account // with a few records
	busy    types.Account // with many records, if the load has one

	event   *message.ChainEvent // the first of the chain; nil: there is none
	invalid []*types.Record     // that the pool refuses, or already has
	isFast  bool                // a request can wait for the next block
}

// requests covers each operation but those of poolRequests, and each of its arguments. The first request of an
// operation has the most fields in its response.
func (s sweepSubject) requests() []request {
	list := slices.Concat(s.blockRequests(), s.accountRequests(), s.networkRequests(), s.eventRequests(), s.orderRequests())

	for _, op := range operations.All {
		if i := slices.IndexFunc(list, func(r request) bool { return r.op == op.Name }); i >= 0 {
			list = append(list, s.variants(&op, list[i])...)
		}
	}

	return list
}

// variants returns the requests that follow from the table of operations: those without a required argument, and with
// the integers next to the limits of an argument.
func (s sweepSubject) variants(op *operations.Operation, valid request) (list []request) {
	add := func(args arguments) {
		list = append(list, request{op: op.Name, args: args, isOrder: valid.isOrder, local: valid.local, sender: valid.sender})
	}

	for _, arg := range op.Args {
		if arg.Required && !valid.isOrder {
			without := maps.Clone(valid.args)
			delete(without, arg.Name)
			add(without)
		}

		if limits, isInteger := arg.Type.(operations.Integer); isInteger {
			add(with(valid.args, arg.Name, limits.Min-1))
			add(with(valid.args, arg.Name, limits.Max+1))
			if arg.Name == "limit" && op.Name != message.OpBlocks { // so many records would take seconds
				add(with(valid.args, arg.Name, limits.Max))
			}
		}

		if arg.Name == "minHeight" && s.isFast {
			list = append(list, request{op: op.Name, args: valid.args, checksWait: true})
		}
	}

	return list
}

// each returns a request for each set of arguments.
func each(op message.Op, sets ...arguments) (list []request) {
	for _, args := range sets {
		list = append(list, request{op: op, args: args})
	}
	return list
}

// unknown is the id of no block or record, and future is the height of none.
var (
	unknown = types.Hash{1}
	future  = types.MaxAmount / 2
)

func (s sweepSubject) blockRequests() []request {
	height, id := s.block.Height, s.record.ID()

	return slices.Concat(
		each(message.OpBlock,
			arguments{"height": height, "ids": true, "times": true, "certified": true, "offset": 1, "limit": 1},
			arguments{"height": height},
			arguments{"height": height, "ids": true},
			arguments{"height": height, "times": true},
			arguments{"height": height, "items": false},
			arguments{"height": height, "offset": -2},
			arguments{"height": height, "offset": 2},
			arguments{"height": height, "limit": 2},
			arguments{"hash": s.block.Hash},
			arguments{"hash": unknown},
			arguments{"height": -1, "items": false},
			arguments{"height": -2, "items": false},
			arguments{"height": 0},
			arguments{"height": future},
		),
		each(message.OpBlocks,
			arguments{"start": height - 1, "limit": 2, "ids": true, "times": true, "certified": true},
			arguments{"start": height - 1, "limit": 2},
			arguments{"start": height - 1, "limit": 1, "ids": true},
			arguments{"items": false},
			arguments{"start": -3, "items": false, "limit": message.MaxBlocks},
			arguments{"start": future},
		),
		each(message.OpWinners,
			arguments{"height": height, "limit": 2},
			arguments{},
			arguments{"height": s.network.Height, "limit": message.MaxWinners},
			arguments{"height": s.network.Height, "limit": message.MaxWinners, "empty": false},
			arguments{"height": future},
		),
		each(message.OpRecord, arguments{"id": id, "times": true}, arguments{"id": id}, arguments{"id": unknown}),
		each(message.OpProof, arguments{"id": id}, arguments{"id": unknown}),
		[]request{
			{op: message.OpSubscribe, args: arguments{"topics": []string{"blocks"}, "from": height}, frames: 2},
			{op: message.OpSubscribe, args: arguments{"topics": []string{"winners"}, "from": height}, frames: 2},
			{op: message.OpSubscribe, args: arguments{"topics": []string{"records"}, "from": height}, frames: 1},
			{op: message.OpSubscribe, args: arguments{"topics": []string{"records"}, "from": 1, "account": s.account}, frames: 2},
			{op: message.OpUnsubscribe, args: arguments{"topics": []string{"blocks"}}},
		},
	)
}

func (s sweepSubject) accountRequests() []request {
	stranger := types.KeyedAccount(types.NewPrivateKey(unknown).Public())
	validator := types.KeyedAccount(s.network.Key)

	list := slices.Concat(
		each(message.OpBalance,
			arguments{"account": s.account}, arguments{"account": s.busy}, arguments{"account": validator}, arguments{"account": stranger},
		),
		each(message.OpHistory,
			arguments{"account": s.account},
			arguments{"account": s.account, "limit": 2},
			arguments{"account": s.account, "cursor": "invalid"},
			arguments{"account": s.record.Receiver},
			arguments{"account": s.busy},
			arguments{"account": validator},
			arguments{"account": stranger},
		),
		[]request{{op: message.OpHistory, args: arguments{"account": s.account, "limit": 1}, pages: "records"}},
		each(message.OpDelegations, arguments{"account": validator}, arguments{"account": stranger}),
		each(message.OpMerge,
			arguments{"pool": []*types.Record{s.record}, "details": true},
			arguments{"pool": []*types.Record{s.record}, "details": false},
			arguments{"pool": []*types.Record{}},
		),
	)
	for _, r := range s.invalid {
		list = append(list, request{op: message.OpMerge, args: arguments{"pool": []*types.Record{r}, "details": true}})
	}

	return list
}

func (s sweepSubject) networkRequests() []request {
	height := s.block.Height

	return slices.Concat(
		each(message.OpStatus, arguments{}),
		each(message.OpPeers, arguments{}),
		each(message.OpGenesis, arguments{}),
		each(message.OpFairness, arguments{}),
		each(message.OpEvidence, arguments{}),
		each(message.OpStaking, arguments{}),
		each(message.OpValidators, arguments{}, arguments{"height": height}, arguments{"height": future}),
		each(message.OpDraw, arguments{}, arguments{"height": height}, arguments{"height": height, "limit": 1}, arguments{"height": future}),
		each(message.OpRounds, arguments{"height": height}, arguments{}, arguments{"height": future}),
		each(message.OpStakes, arguments{}, arguments{"from": 2, "to": height + 1}, arguments{"limit": 3}),
		each(message.OpValidatorSetChanges, arguments{}, arguments{"limit": 1}, arguments{"from": s.network.Height}),
	)
}

func (s sweepSubject) eventRequests() []request {
	list := slices.Concat(
		each(message.OpEvents,
			arguments{},
			arguments{"newest": true},
			arguments{"newest": true, "limit": 1},
			arguments{"account": s.account},
			arguments{"account": types.KeyedAccount(s.network.Key)},
			arguments{"validator": s.network.Name},
			arguments{"kinds": []message.EventKind{message.EventWeights}},
			arguments{"kinds": []message.EventKind{message.EventBan}},
			arguments{"cursor": "invalid"},
		),
		[]request{{op: message.OpEvents, args: arguments{"limit": 1}, pages: "events"}},
	)
	if s.event == nil {
		return list
	}

	height := s.event.Height
	stream := arguments{"topics": []string{"events"}, "from": 1, "kinds": []message.EventKind{s.event.Kind}}
	if s.event.Name != "" {
		stream["validator"] = s.event.Name
	}

	return slices.Concat(list,
		each(message.OpEvents, arguments{"from": height, "to": height}, arguments{"from": height + 1}, arguments{"to": max(height-1, 1)}),
		each(message.OpValidators, arguments{"height": height + 1}, arguments{"height": height + 2}),
		each(message.OpValidatorSetChanges, arguments{"from": height + 1}, arguments{"from": height + 2}),
		[]request{{op: message.OpSubscribe, args: stream, frames: 1}},
	)
}

// orderRequests would change a node, so each of them is one that it must refuse.
func (s sweepSubject) orderRequests() []request {
	order := func(op message.Op, args arguments) request {
		args["network"] = s.network.NetworkID
		args["signature"] = types.NewPrivateKey(unknown).Sign(unknown[:])
		args["duration"] = 1

		return request{op: op, args: args, isOrder: true}
	}

	return []request{
		{op: message.OpChallenge, args: arguments{}},
		order(message.OpFaults, arguments{"test": "probe", "disconnect": []string{}, "delay": object{}, "cut": []string{}, "notices": []any{}}),
		order(message.OpFaults, arguments{"equivocate": false, "withhold": false, "censor": false, "forge": false}),
		order(message.OpMine, arguments{"height": 1, "absent": []string{}}),
		{op: message.OpJoin, args: arguments{"balance": 1, "bpm": 1, "lease": true, "token": "unknown"}},
		{op: message.OpJoin, args: arguments{"balance": 1, "bpm": 1, "idempotencyKey": "too short"}},
		{op: message.OpLeave, args: arguments{"token": "unknown"}},
	}
}

// poolRequests are for a time at which both pools have a record that cannot be committed. rival has the same nonce.
func poolRequests(waiting, rival *types.Record) []request {
	own := func(args arguments) request {
		return request{op: message.OpPool, args: with(args, "limit", message.MaxPool), sender: waiting.Sender.String()}
	}

	return slices.Concat(
		[]request{
			own(arguments{"ids": true, "times": true}),
			own(arguments{"ids": true}),
			own(arguments{}),
			{op: message.OpPool, args: arguments{"limit": 1}, local: "pool.*"},
			{op: message.OpRecord, args: arguments{"id": waiting.ID()}},
			{op: message.OpMerge, args: arguments{"pool": []*types.Record{waiting}, "details": false}},
		},
		each(message.OpPool, arguments{"offset": future}, arguments{"limit": 0}, arguments{"limit": message.MaxPool + 1}),
		each(message.OpMerge, arguments{"pool": []*types.Record{rival}}),
	)
}
