package client

import (
	"errors"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// legacyReasons has the errors on which programs decide, for nodes that send no reasons. All such releases begin
// these errors in the same way. No other code may depend on the text of an error.
var legacyReasons = []struct {
	status int
	prefix string
	reason message.ErrorReason
}{
	{message.StatusBadRequest, "pool[0].nonce ", message.ReasonNonceConflict},
	{message.StatusBadRequest, "pool[0].t ", message.ReasonTimeOutOfRange},
	{message.StatusNotFound, "There is no operation", message.ReasonUnknownOperation},
}

// responseError returns the error in a response.
func responseError(r *message.Response) *Error {
	err := &Error{Status: r.Status, Message: errorMessage(r)}
	if r.Reason != "" {
		return err.WithReason(message.ErrorReason(sanitizeText(string(r.Reason))))
	}

	for _, legacy := range legacyReasons {
		if r.Status == legacy.status && strings.HasPrefix(r.Error, legacy.prefix) {
			return err.WithReason(legacy.reason)
		}
	}

	return err
}

// isBackfilling reports whether a node is still fetching the old blocks that a request needs.
func isBackfilling(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Reason == message.ReasonBackfilling
}

// hasReason reports whether a node has rejected a request for this reason. A temporary error is no rejection,
// whatever its reason: the node may have forwarded a record.
func hasReason(err error, reason message.ErrorReason) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && isRejection(err) && response.Reason == reason
}
