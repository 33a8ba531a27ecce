// Package recordreason gives the error of a record the same reason, whether a node rejects or drops the record.
package recordreason

import (
	"errors"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var byField = map[string]message.ErrorReason{
	"nonce": message.ReasonNonceConflict,
	"t":     message.ReasonTimeOutOfRange,
}

// Of returns why the state does not allow a well-formed record, or "" if there is no specific reason.
func Of(err error) message.ErrorReason {
	if invalid, ok := errors.AsType[*types.FieldError](err); ok {
		return byField[invalid.Field]
	}
	return ""
}
