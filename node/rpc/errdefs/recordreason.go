package errdefs

import (
	"errors"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The error of a record has the same reason, whether a node rejects or drops the record.

var reasonByField = map[string]message.ErrorReason{
	"nonce": message.ReasonNonceConflict,
	"t":     message.ReasonTimeOutOfRange,
}

// RecordReason returns why the state does not allow a well-formed record, or "" if there is no specific reason.
func RecordReason(err error) message.ErrorReason {
	if invalid, ok := errors.AsType[*types.FieldError](err); ok {
		return reasonByField[invalid.Field]
	}
	return ""
}
