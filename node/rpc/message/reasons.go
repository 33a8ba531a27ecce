package message

// ErrorReason says why a request failed, or why a record is not in a block. Unlike texts, reasons never change.
// Later releases can add reasons: handle an unknown one by its status.
type ErrorReason string

// The reasons of errors that have no more specific one, by status.
const (
	ReasonBadRequest            ErrorReason = "BadRequest"
	ReasonForbidden             ErrorReason = "Forbidden"
	ReasonNotFound              ErrorReason = "NotFound"
	ReasonMethodNotAllowed      ErrorReason = "MethodNotAllowed"
	ReasonRequestEntityTooLarge ErrorReason = "RequestEntityTooLarge"
	ReasonTooManyRequests       ErrorReason = "TooManyRequests"
	ReasonInternalError         ErrorReason = "InternalError"
	ReasonServiceUnavailable    ErrorReason = "ServiceUnavailable"
)

// The specific reasons of errors. The first two also occur in Record.ReasonCode.
const (
	// ReasonNonceConflict (400) means that another record has the nonce, or that it is too far ahead for the pool.
	ReasonNonceConflict ErrorReason = "NonceConflict"
	// ReasonTimeOutOfRange (400) means that the time of an unsigned record is too old or too far ahead.
	ReasonTimeOutOfRange ErrorReason = "TimeOutOfRange"
	// ReasonUnknownOperation (404) means that the node does not have the operation. It may be too old.
	ReasonUnknownOperation ErrorReason = "UnknownOperation"
	// ReasonPruned (404) means that the node has deleted the requested blocks, or lacks their draws or events.
	// Another node may have them.
	ReasonPruned ErrorReason = "Pruned"
	// ReasonBackfilling (429) means that the node is still fetching the requested blocks or draws from its peers.
	ReasonBackfilling ErrorReason = "Backfilling"
	// ReasonLineFull (429) means that the node has more records to send to its peers than its line carries.
	ReasonLineFull ErrorReason = "LineFull"
	// ReasonMissingArgument (500) means that the request lacks a required argument.
	ReasonMissingArgument ErrorReason = "MissingArgument"
)

// The reasons that occur only in Record.ReasonCode.
const (
	// ReasonNonceGap means that a record waits, or was dropped, because a lower nonce is missing.
	ReasonNonceGap ErrorReason = "NonceGap"
	// ReasonInsufficientFunds means that the sender of a pooled record cannot pay yet.
	ReasonInsufficientFunds ErrorReason = "InsufficientFunds"
	// ReasonRateLimited means that an unsigned record waits for the network's limit per second.
	ReasonRateLimited ErrorReason = "RateLimited"
	// ReasonRejected means that the ledger did not allow a dropped record for another reason, such as an overdraft.
	ReasonRejected ErrorReason = "Rejected"
)

// statusMethodNotAllowed occurs only over HTTP.
const statusMethodNotAllowed = 405

var defaultReasons = map[int]ErrorReason{
	StatusBadRequest:            ReasonBadRequest,
	StatusForbidden:             ReasonForbidden,
	StatusNotFound:              ReasonNotFound,
	statusMethodNotAllowed:      ReasonMethodNotAllowed,
	StatusRequestEntityTooLarge: ReasonRequestEntityTooLarge,
	StatusTooManyRequests:       ReasonTooManyRequests,
	StatusInternalServerError:   ReasonInternalError,
	StatusServiceUnavailable:    ReasonServiceUnavailable,
}

// WithReason returns a copy of the error with another reason.
func (e *Error) WithReason(reason ErrorReason) *Error {
	return &Error{Status: e.Status, Message: e.Message, Reason: reason}
}
