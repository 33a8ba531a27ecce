package errdefs

import (
	"errors"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The error of a record has the same reason, whether a node rejects or drops the record.

var byField = map[string]message.ErrorReason{
	"nonce": message.ReasonNonceConflict,
	"t":     message.ReasonTimeOutOfRange,
}

// ReasonOf returns why the state does not allow a well-formed record, or "" if there is no specific reason.
func ReasonOf(err error) message.ErrorReason {
	if invalid, ok := errors.AsType[*types.FieldError](err); ok {
		return byField[invalid.Field]
	}
	return ""
}
