package main

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// operation describes an operation of the API. A test of node/rpc compares the arguments with those of the server.
type operation struct {
	name    message.Op
	result  any
	summary string
	args    []property
}

func op(name message.Op, result any, summary string, args ...property) operation {
	return operation{name: name, result: result, summary: summary, args: args}
}

func (o operation) requiresArgs() bool {
	return slices.ContainsFunc(o.args, func(p property) bool { return p.required })
}

// Arguments of several operations.
var (
	account   = required("account", ref("Account"), "")
	recordID  = required("id", ref("Hash"), "Of a record.")
	ids       = flag("ids", "Add the id of each record.")
	times     = flag("times", "Add t of each record as a string.")
	items     = flag("items", "With false, return the number of records instead of the records.")
	certified = flag("certified", "Add header and certificate.")
	minHeight = optional("minHeight", integer(0, maxInteger), "Wait until the node has this block.")
	from      = optional("from", integer(1, maxInteger), "The first height.")
	to        = optional("to", integer(1, maxInteger), "The last height.")
	height    = optional("height", integer(0, maxInteger), "By default, the newest.")
	cursor    = optional("cursor", &schema{Type: "string"}, "The field next of the previous page.")
	validator = optional("validator", &schema{Type: "string"}, "Only the events of the validator with this name or key.")
)

func kinds(c *components) property {
	p := optional("kinds", c.of([]message.EventKind{}), "Only the events of these kinds.")
	p.schema.MinItems = new(uint64(1))

	return p
}

func limit(byDefault, most int64) property {
	p := optional("limit", integer(1, most), "The maximum length of the list.")
	p.schema.Default = byDefault

	return p
}

// httpOperations work over HTTP and websockets.
func httpOperations(c *components) []operation {
	signed := integer(-maxInteger, maxInteger)
	records := &schema{Type: "array", Items: ref("Item"), MaxItems: new(uint64(message.MaxMergeRecords))}

	return []operation{
		op(message.OpStatus, message.Status{}, "The node and its network."),
		op(message.OpPeers, message.Peers{}, "The connections of the node."),
		op(message.OpGenesis, message.Genesis{}, "The genesis file."),

		op(message.OpMerge, message.Merge{}, "Add records to the pool, all or none.",
			required("pool", records, ""), flag("details", "Return the state of each record. The default with an id.")),
		op(message.OpPool, message.Pool{}, "The records that wait for a block.",
			limit(message.DefaultPool, message.MaxPool), optional("offset", integer(0, maxInteger), ""), ids, times),
		op(message.OpRecord, message.Record{}, "A record and its state.", recordID, times, minHeight),
		op(message.OpProof, message.Proof{}, "The proof that a record is final.", recordID, minHeight),

		op(message.OpBalance, message.Balance{}, "Balance and nonce of an account.", account, minHeight),
		op(message.OpHistory, message.History{}, "The records of an account, newest first.",
			account, limit(message.DefaultHistory, message.MaxHistory), minHeight, cursor),
		op(message.OpEvents, message.EventPage{}, "What blocks did to validators and delegations.",
			optional("account", ref("Account"), "Only the events of its delegations, and the slashes that hit it."),
			validator, kinds(c), from, to, flag("newest", "Return the newest event first."),
			limit(message.DefaultEvents, message.MaxEvents), cursor, minHeight),

		op(message.OpBlocks, message.Blocks{}, "Blocks in ascending order.",
			optional("start", signed, "The number of blocks to skip. A negative one counts from the end."),
			limit(message.DefaultBlocks, message.MaxBlocks), items, ids, times, certified, minHeight),
		op(message.OpBlock, message.Block{}, "One block. Either height or hash is required.",
			optional("height", signed, "-1 is the newest."), optional("hash", ref("Hash"), ""),
			optional("offset", signed, "The number of records to skip. A negative one counts from the end."),
			optional("limit", integer(1, maxInteger), "The maximum number of records."),
			items, ids, times, certified, minHeight),
		op(message.OpWinners, message.Winners{}, "Summaries of blocks, newest first.",
			height, limit(message.DefaultWinners, message.MaxWinners), minHeight,
			flag("empty", "With false, skip blocks without records.")),

		op(message.OpValidators, message.Validators{}, "The validators of a height.", height),
		op(message.OpValidatorSetChanges, message.ValidatorSetChanges{}, "The changes of the validator set.",
			from, limit(message.DefaultValidatorSetChanges, message.MaxValidatorSetChanges)),
		op(message.OpDraw, message.Draw{}, "The draw of a height.", height, limit(message.DefaultOrder, message.MaxOrder)),
		op(message.OpFairness, message.Fairness{}, "The audit of the draws."),
		op(message.OpEvidence, message.EvidenceList{}, "The equivocations that the node has observed."),

		op(message.OpStaking, message.Staking{}, "Bonds, rewards and penalties of all validators.", minHeight),
		op(message.OpDelegations, message.Delegations{}, "The delegations of an account.", account, minHeight),
		op(message.OpStakes, message.Stakes{}, "The stakes at evenly spaced heights.",
			from, to, limit(message.DefaultStakeSamples, message.MaxStakeSamples)),

		op(message.OpChallenge, message.Challenge{}, "A challenge for the next order of a test."),
		op(message.OpFaults, message.FaultStatus{}, "Apply an order of a test, signed by the authority.",
			required("network", ref("Hash"), ""), required("challenge", ref("Hash"), ""),
			required("signature", ref("Signature"), ""), optional("test", c.of(""), "The name of the test."),
			optional("disconnect", c.of([]string{}), "Names of validators."),
			optional("delay", c.of(map[string]int64{}), "Nanoseconds by name."),
			optional("duration", integer(0, maxInteger), "Nanoseconds."),
			flag("equivocate", ""), flag("withhold", ""), flag("censor", ""),
			optional("cut", c.of([]string{}), "Names of validators to which the node sends nothing."),
			optional("notices", c.of([]message.FaultNotice{}), "The faults of the whole network, for the status.")),
		op(message.OpMine, message.MiningStatus{}, "Build blocks at full speed, on an order signed by the authority.",
			required("network", ref("Hash"), ""), required("challenge", ref("Hash"), ""),
			required("signature", ref("Signature"), ""), required("height", integer(0, maxInteger), "Of the last block."),
			optional("duration", integer(0, int64(message.MaxMiningDuration)), "Nanoseconds."),
			optional("absent", c.of(message.Mining{}.Absent), "The validators whose missing votes count as downtime.")),
	}
}

// websocketOperations returns all operations, with those that belong to a connection.
func websocketOperations(c *components) []operation {
	topics := required("topics", c.of([]message.Topic{}), "")
	topics.schema.MinItems = new(uint64(1))

	return append(httpOperations(c),
		op(message.OpSubscribe, message.Topics{}, "Receive events.",
			topics, from, optional("account", ref("Account"), "Filters the topics records and events."),
			validator, kinds(c)),
		op(message.OpUnsubscribe, message.Topics{}, "Stop receiving events.", topics),
		op(message.OpJoin, message.Guest{}, "Take part in the draw as a guest, or send a new reading.",
			required("balance", integer(1, maxInteger), "The weight in the draw."),
			required("bpm", integer(0, maxInteger), "The reading."),
			flag("lease", "Stay in the draw after a win and without the connection. The response has a token."),
			optional("token", c.of(""), "Renew this lease.")),
		op(message.OpLeave, message.Guest{}, "End the lease of a guest.", required("token", c.of(""), "")),
	)
}

var requestID = optional("id", &schema{}, "Any value of the client. The response repeats it.")

func (c *components) request(o operation) *schema {
	args := optional("args", orNull(closedObjectOf(o.args...)), "")
	if o.requiresArgs() {
		args = required("args", closedObjectOf(o.args...), "")
	}

	s := closedObjectOf(required("op", enum(o.name), ""), args, requestID)
	s.Description = o.summary

	return c.add(title(o.name)+"Request", s)
}

func (c *components) response(o operation) *schema {
	status := required("status", &schema{Type: "integer", Const: message.StatusOK}, "")
	result := required("response", c.of(o.result), "")
	if o.name == message.OpMerge {
		status.schema.Const = message.StatusAccepted
		result.required = false
	}

	reason := required("error", c.of(""), "OK or Accepted.")
	return c.add(title(o.name)+"Response", objectOf(status, reason, result, requestID))
}

func (c *components) errorResponse() *schema {
	return c.add("ErrorResponse", objectOf(
		required("status", integer(400, 599), "After 429 and 503, try again later."),
		required("error", c.of(""), "What is wrong, and what to do."),
		optional("reason", c.of(""), "A stable code for programs, such as NonceConflict, TimeOutOfRange, "+
			"UnknownOperation or Pruned. Later releases can add codes, and older nodes send none."),
		required("response", &schema{Type: "null"}, ""),
		requestID,
	))
}

func title[T ~string](name T) string { return strings.ToUpper(string(name[:1])) + string(name[1:]) }
