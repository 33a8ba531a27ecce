package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/internal/nodeaccess/transport"
	"github.com/posnet/posnet/node/rpc/message"
)

// This file checks what encoding/json lets pass. A missing field would become a zero, such as a balance of 0.

func invalidResponse(op message.Op, cause error) error {
	return fmt.Errorf("the node sent an invalid response to %q: %s", op, transport.SanitizeText(cause.Error()))
}

// isFromNode reports whether a response has the form of a node's. The error of a gateway must not pass for a refusal,
// because the node may have accepted the record.
func isFromNode(r *message.Response) bool {
	if r.Status < message.StatusBadRequest {
		return r.Status == message.StatusOK || r.Status == message.StatusAccepted
	}

	return r.Error != "" && (r.ID != nil || r.Response != nil)
}

// decodeResult decodes the result of a successful response. Only an accepted merge can lack it.
func decodeResult(r *message.Response, into any) error {
	if r.Response == nil && r.Status == message.StatusAccepted {
		if _, isMerge := into.(*message.Merge); isMerge {
			return nil
		}
	}

	if err := checkFields(r.Response, requiredFields(into)); err != nil {
		return err
	}
	return json.Unmarshal(r.Response, into)
}

// requiredFields returns the fields of a result on which payments and loops rely.
func requiredFields(result any) []string {
	switch result.(type) {
	case *message.Status:
		return []string{"networkId", "height", "oldest"}
	case *message.Balance:
		return []string{"balance", "nonce", "pendingNonce", "head"}
	case *message.Record:
		return []string{"id", "state", "index", "head"}
	}

	return nil
}

var errComplete = errors.New("the rest need not be read")

// checkFields requires an object with at least one field, and values for the required ones.
func checkFields(result []byte, missing []string) error {
	err := jsonscan.Object(result, func(name, value []byte) error {
		if string(value) != "null" {
			missing = slices.DeleteFunc(missing, func(field string) bool { return field == string(name) })
		}
		if len(missing) == 0 {
			return errComplete
		}
		return nil
	})

	switch {
	case errors.Is(err, errComplete):
		return nil
	case len(missing) > 0:
		return fmt.Errorf("it lacks the field %s", missing[0])
	}
	return errors.New("its result is missing or empty")
}

// hasValidState reports whether the state of a record is a known one, and has its details.
func hasValidState(r message.Record) bool {
	return r.State == message.Pooled || r.State == message.Dropped || (r.State == message.Committed && r.Height > 0)
}

// hasContent reports whether an event has the field of its topic, which readers use without a check. A loop would
// skip the items of a frame without a height or a list.
func hasContent(e *message.Event) bool {
	switch e.Topic {
	case message.TopicBlocks:
		return e.Block != nil && e.Block.Index > 0
	case message.TopicWinners:
		return e.Winner != nil && e.Winner.Height > 0
	case message.TopicPool:
		return e.Pool != nil
	case message.TopicRecords:
		return e.Records != nil && e.Records.Height > 0 && e.Records.Records != nil && checkRecords(e.Records.Records) == nil
	case message.TopicEvents:
		return e.Events != nil && e.Events.Height > 0 && e.Events.Events != nil
	}

	return false
}
