// Package message defines the requests and responses of the client API, for servers and clients.
// docs/api.md documents them. Keys, hashes and accounts are hexadecimal strings in JSON.
package message

import (
	"encoding/json"
	"fmt"
)

// Op is the name of an operation.
type Op string

// The operations.
const (
	OpPool                Op = "pool"
	OpMerge               Op = "merge"
	OpBlocks              Op = "blocks"
	OpPeers               Op = "peers"
	OpStatus              Op = "status"
	OpValidators          Op = "validators"
	OpBalance             Op = "balance"
	OpBlock               Op = "block"
	OpRecord              Op = "record"
	OpWinners             Op = "winners"
	OpDraw                Op = "draw"
	OpFairness            Op = "fairness"
	OpProof               Op = "proof"
	OpEvidence            Op = "evidence"
	OpGenesis             Op = "genesis"
	OpValidatorSetChanges Op = "handovers"
	OpSubscribe           Op = "subscribe"
	OpUnsubscribe         Op = "unsubscribe"
	OpJoin                Op = "join"
	OpChallenge           Op = "challenge"
	OpFaults              Op = "faults"
	OpHistory             Op = "history"
	OpStaking             Op = "staking"
	OpDelegations         Op = "delegations"
	OpStakes              Op = "stakes"
	OpLeave               Op = "leave"
	OpEvents              Op = "events"
	OpMine                Op = "mine"
	OpRounds              Op = "rounds"
)

// Topic is a stream of events to which a connection can subscribe.
type Topic string

// The topics.
const (
	TopicBlocks  Topic = "blocks"  // each committed block, in order and without gaps
	TopicWinners Topic = "winners" // the winner of each height, in order and without gaps
	TopicPool    Topic = "pool"    // the size of the pool after changes; several changes can be combined
	TopicRecords Topic = "records" // the committed records of one or all accounts, in order and without gaps
	TopicEvents  Topic = "events"  // what blocks did to validators and delegations, in order and without gaps
)

// Limits that clients need to know.
const (
	// MaxFrameBytes is the maximum size of a request: MaxMergeRecords records of about 420 bytes of
	// JSON each.
	MaxFrameBytes = 4 << 20
	// MaxMergeRecords is the maximum number of records in a merge. One core verifies so many
	// signatures in about 0.2 s.
	MaxMergeRecords = 10_000
	// MaxIDBytes is the maximum size of a request's id in JSON. The server keeps the ids of all
	// pending requests in memory.
	MaxIDBytes = 256
	// MaxResponseBytes is the maximum size of a response: a block of types.MaxBlockRecords records and
	// types.MaxBlockBytes, with ids, header and certificate.
	MaxResponseBytes = 64 << 20

	// MaxBlocks and DefaultBlocks limit the number of blocks in a response.
	MaxBlocks, DefaultBlocks = 1000, 100
	// MaxPool and DefaultPool limit the number of pool records in a response.
	MaxPool, DefaultPool = 10_000, 1000
	// MaxWinners and DefaultWinners limit the number of winners in a response.
	MaxWinners, DefaultWinners = 1000, 10
	// MaxOrder and DefaultOrder limit the entries of a draw's order in a response.
	MaxOrder, DefaultOrder = 1000, 10
	// MaxValidatorSetChanges and DefaultValidatorSetChanges limit the number of validator set
	// changes in a response. With a hundred validators each takes 40 kB.
	MaxValidatorSetChanges, DefaultValidatorSetChanges = 500, 100
	// MaxEvidence limits the pieces of evidence in a response. One is enough to prove equivocation.
	MaxEvidence = 100
	// MaxHistory and DefaultHistory limit the records in a page of an account's history.
	MaxHistory, DefaultHistory = 1000, 20
	// MaxStakeSamples and DefaultStakeSamples limit the heights in a response of op stakes. With a
	// hundred validators each takes up to 9 kB.
	MaxStakeSamples, DefaultStakeSamples = 100, 50
	// MaxEvents and DefaultEvents limit the events in a response, and MaxEvents those in a frame of their topic.
	MaxEvents, DefaultEvents = 1000, 100
)

// Request is one frame of a client. Args and ID are optional.
type Request struct {
	Op   Op              `json:"op"`
	Args any             `json:"args,omitempty"`
	ID   json.RawMessage `json:"id,omitempty"` // copied to the response
}

// Response is one frame of the server: the response to a request or, if Topic is set, an event.
type Response struct {
	Status   int             `json:"status"`
	Error    string          `json:"error"`
	Reason   ErrorReason     `json:"reason,omitempty"` // of an error
	Response json.RawMessage `json:"response"`
	ID       json.RawMessage `json:"id"`
	Topic    Topic           `json:"topic"`
}

// The statuses of responses.
const (
	StatusOK                    = 200
	StatusAccepted              = 202
	StatusBadRequest            = 400 // invalid JSON, type or value
	StatusForbidden             = 403 // not allowed on this network
	StatusNotFound              = 404 // unknown operation or object
	StatusRequestEntityTooLarge = 413
	StatusTooManyRequests       = 429 // too many requests, or the pool is full: try again later
	StatusInternalServerError   = 500 // a required argument is missing, or the node failed
	StatusServiceUnavailable    = 503 // the node is overloaded, not in sync, or stopping
)

// Error is an error response: a status of at least 400 and one sentence that says what is wrong,
// where, and what is allowed. A backend returns it to choose the status.
type Error struct {
	Status  int
	Message string
	// Reason is for programs to decide on.
	Reason ErrorReason
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// IsTemporary reports whether the same request can succeed later, or at another node.
func (e *Error) IsTemporary() bool {
	return e.Status == StatusTooManyRequests || e.Status == StatusServiceUnavailable
}

// Errorf returns an Error with a formatted message, and the default reason of its status.
func Errorf(status int, format string, args ...any) *Error {
	return &Error{Status: status, Message: fmt.Sprintf(format, args...), Reason: defaultReasons[status]}
}
