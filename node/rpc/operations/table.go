package operations

import (
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Types of integers, up to the largest that JavaScript represents exactly.
var (
	Count    = Integer{Max: int64(types.MaxAmount)}
	Positive = Integer{Min: 1, Max: Count.Max}
	signed   = Integer{Min: -Count.Max, Max: Count.Max}
)

// Other types of arguments.
var (
	text    = ""
	records = List{Of: message.Item{}, Max: new(uint64(message.MaxMergeRecords))}
)

// Arguments of several operations.
var (
	account   = Required("account", types.Account{}, "")
	recordID  = Required("id", types.Hash{}, "Of a record.")
	ids       = Flag("ids", "Add the id of each record.")
	times     = Flag("times", "Add t of each record as a string.")
	items     = Flag("items", "With false, return the number of records instead of the records.")
	certified = Flag("certified", "Add header and certificate.")
	minHeight = Optional("minHeight", Count, "Wait until the node has this block.")
	from      = Optional("from", Positive, "The first height.")
	to        = Optional("to", Positive, "The last height.")
	height    = Optional("height", Count, "By default, the newest.")
	cursor    = Optional("cursor", text, "The field next of the previous page.")
	validator = Optional("validator", text, "Only the events of the validator with this name or key.")
	kinds     = Optional("kinds", nonEmptyList(message.EventKind("")), "Only the events of these kinds.")
	topics    = Required("topics", nonEmptyList(message.Topic("")), "")
)

func nonEmptyList(of any) List { return List{Of: of, Min: new(uint64(1))} }

func limit(byDefault, most int64) Field {
	return Optional("limit", Integer{Min: 1, Max: most, Default: byDefault}, "The maximum length of the list.")
}

// All is the client API. Errors list operations and arguments in this order, so add new ones at the end.
var All = []Operation{
	{
		Name:    message.OpPool,
		Summary: "The records that wait for a block.",
		Args:    []Field{limit(message.DefaultPool, message.MaxPool), ids, times, Optional("offset", Count, "")},
		Result:  message.Pool{},
	},
	{
		Name:    message.OpMerge,
		Summary: "Add records to the pool, all or none.",
		Args: []Field{
			Required("pool", records, ""),
			Flag("details", "Return the state of each record. The default with an id."),
		},
		Result:      message.Merge{},
		ChangesNode: true,
	},
	{
		Name:    message.OpBlocks,
		Summary: "Blocks in ascending order.",
		Args: []Field{
			Optional("start", signed, "The number of blocks to skip. A negative one counts from the end."),
			limit(message.DefaultBlocks, message.MaxBlocks),
			items,
			ids,
			times,
			certified,
			minHeight,
		},
		Result: message.Blocks{},
	},
	{
		Name:    message.OpPeers,
		Summary: "The connections of the node.",
		Result:  message.Peers{},
	},
	{
		Name:    message.OpStatus,
		Summary: "The node and its network.",
		Result:  message.Status{},
	},
	{
		Name:    message.OpValidators,
		Summary: "The validators of a height.",
		Args:    []Field{height},
		Result:  message.Validators{},
	},
	{
		Name:    message.OpBalance,
		Summary: "Balance and nonce of an account.",
		Args:    []Field{account, minHeight},
		Result:  message.Balance{},
	},
	{
		Name:    message.OpBlock,
		Summary: "One block. Either height or hash is required.",
		Args: []Field{
			Required("height", signed, "-1 is the newest."),
			items,
			ids,
			times,
			certified,
			minHeight,
			Optional("hash", types.Hash{}, ""),
			Optional("offset", signed, "The number of records to skip. A negative one counts from the end."),
			Optional("limit", Positive, "The maximum number of records."),
		},
		Result:      message.Block{},
		Alternative: "hash",
	},
	{
		Name:    message.OpRecord,
		Summary: "A record and its state.",
		Args:    []Field{recordID, times, minHeight},
		Result:  message.Record{},
	},
	{
		Name:    message.OpWinners,
		Summary: "Summaries of blocks, newest first.",
		Args: []Field{
			height,
			limit(message.DefaultWinners, message.MaxWinners),
			minHeight,
			Flag("empty", "With false, skip blocks without records."),
		},
		Result: message.Winners{},
	},
	{
		Name:    message.OpDraw,
		Summary: "The draw of a height.",
		Args:    []Field{height, limit(message.DefaultOrder, message.MaxOrder)},
		Result:  message.Draw{},
	},
	{
		Name:    message.OpFairness,
		Summary: "The audit of the draws.",
		Result:  message.Fairness{},
	},
	{
		Name:    message.OpProof,
		Summary: "The proof that a record is final.",
		Args:    []Field{recordID, minHeight},
		Result:  message.Proof{},
	},
	{
		Name:    message.OpEvidence,
		Summary: "The equivocations that the node has observed.",
		Result:  message.EvidenceList{},
	},
	{
		Name:    message.OpGenesis,
		Summary: "The genesis file.",
		Result:  message.Genesis{},
	},
	{
		Name:    message.OpValidatorSetChanges,
		Summary: "The changes of the validator set.",
		Args:    []Field{from, limit(message.DefaultValidatorSetChanges, message.MaxValidatorSetChanges)},
		Result:  message.ValidatorSetChanges{},
	},
	{
		Name:    message.OpSubscribe,
		Summary: "Receive events.",
		Args: []Field{
			topics,
			from,
			Optional("account", types.Account{}, "Filters the topics records and events."),
			validator,
			kinds,
		},
		Result:          message.Topics{},
		NeedsConnection: true,
	},
	{
		Name:            message.OpUnsubscribe,
		Summary:         "Stop receiving events.",
		Args:            []Field{topics},
		Result:          message.Topics{},
		NeedsConnection: true,
	},
	{
		Name:    message.OpJoin,
		Summary: "Take part in the draw as a guest, or send a new reading.",
		Args: []Field{
			Required("balance", Positive, "The weight in the draw."),
			Required("bpm", Count, "The reading."),
			Flag("lease", "Stay in the draw after a win and without the connection. The response has a token."),
			Optional("token", text, "Renew this lease."),
			Optional("idempotencyKey", text, "A random secret of 32 to 64 bytes. A retry with it returns the first lease."),
		},
		Result:          message.Guest{},
		NeedsConnection: true,
	},
	{
		Name:            message.OpLeave,
		Summary:         "End the lease of a guest.",
		Args:            []Field{Required("token", text, "")},
		Result:          message.Guest{},
		NeedsConnection: true,
	},
	{
		Name:    message.OpChallenge,
		Summary: "A challenge for the next order of a test.",
		Result:  message.Challenge{},
	},
	{
		Name:    message.OpFaults,
		Summary: "Apply an order of a test, signed by the authority.",
		Args: []Field{
			Required("network", types.Hash{}, ""),
			Required("challenge", types.Hash{}, ""),
			Required("signature", types.Signature{}, ""),
			Optional("test", text, "The name of the test."),
			Optional("disconnect", []string{}, "Names of validators."),
			Optional("delay", map[string]int64{}, "Nanoseconds by name."),
			Optional("duration", Count, "Nanoseconds."),
			Flag("equivocate", ""),
			Flag("withhold", ""),
			Flag("censor", ""),
			Optional("cut", []string{}, "Names of validators to which the node sends nothing."),
			Optional("notices", []message.FaultNotice{}, "The faults of the whole network, for the status."),
			Flag("forge", ""),
		},
		Result:      message.FaultStatus{},
		ChangesNode: true,
	},
	{
		Name:    message.OpHistory,
		Summary: "The records of an account, newest first.",
		Args:    []Field{account, limit(message.DefaultHistory, message.MaxHistory), cursor, minHeight},
		Result:  message.History{},
	},
	{
		Name:    message.OpStaking,
		Summary: "Bonds, rewards and penalties of all validators.",
		Args:    []Field{minHeight},
		Result:  message.Staking{},
	},
	{
		Name:    message.OpDelegations,
		Summary: "The delegations of an account.",
		Args:    []Field{account, minHeight},
		Result:  message.Delegations{},
	},
	{
		Name:    message.OpStakes,
		Summary: "The stakes at evenly spaced heights.",
		Args:    []Field{from, to, limit(message.DefaultStakeSamples, message.MaxStakeSamples)},
		Result:  message.Stakes{},
	},
	{
		Name:    message.OpEvents,
		Summary: "What blocks did to validators and delegations.",
		Args: []Field{
			Optional("account", types.Account{}, "Only the events of its delegations, and the slashes that hit it."),
			validator,
			kinds,
			from,
			to,
			Flag("newest", "Return the newest event first."),
			limit(message.DefaultEvents, message.MaxEvents),
			cursor,
			minHeight,
		},
		Result: message.EventPage{},
	},
	{
		Name:    message.OpMine,
		Summary: "Build blocks at full speed, on an order signed by the authority.",
		Args: []Field{
			Required("network", types.Hash{}, ""),
			Required("challenge", types.Hash{}, ""),
			Required("signature", types.Signature{}, ""),
			Required("height", Count, "Of the last block."),
			Optional("duration", Integer{Max: int64(message.MaxMiningDuration)}, "Nanoseconds."),
			Optional("absent", []types.PublicKey{}, "The validators whose missing votes count as downtime."),
			Flag("lockstep", "Wait for slow validators that are not absent, so that the draws repeat."),
		},
		Result:      message.MiningStatus{},
		ChangesNode: true,
	},
	{
		Name:    message.OpRounds,
		Summary: "The proposals, votes and timeouts of a height, as this node saw them.",
		Args:    []Field{Optional("height", Count, "By default, the height in progress."), minHeight},
		Result:  message.Rounds{},
	},
}
