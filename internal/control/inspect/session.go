package inspect

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxPages of one list are read, and as many of its items. A faulty node could return a cursor forever.
	maxPages = 10
	// maxSkippedFrames limits the frames of a stream that may precede a response, or a frame with content.
	maxSkippedFrames = 1000
)

// errIncomparable means that a request says nothing about a node, for example because its release lacks an argument.
var errIncomparable = errors.New("the responses cannot be compared")

// session sends the requests of a sweep to one node.
type session struct{ Socket }

// object is decoded JSON.
type object = map[string]any

// read returns the result of a request, without its local fields.
func (s session) read(r request) (any, error) {
	switch {
	case r.pages != "":
		return s.readPages(r)
	case r.frames > 0:
		return s.readStream(r)
	}
	return s.readResponse(r)
}

func (s session) height() (uint64, error) {
	var status struct{ Height uint64 }
	err := s.callInto(message.OpStatus, nil, &status)

	return status.Height, err
}

// call returns the frame with the response.
func (s session) call(op message.Op, args arguments) (response message.Response, err error) {
	request := message.Request{Op: op}
	if len(args) > 0 {
		request.Args = args
	}
	if err := s.Send(request); err != nil {
		return response, err
	}

	for range maxSkippedFrames {
		response = message.Response{}
		if err := s.receiveInto(&response); err != nil || response.Topic == "" {
			return response, err
		}
	}
	return response, errors.New("it sends events instead of a response")
}

func (s session) callInto(op message.Op, args arguments, into any) error {
	response, err := s.call(op, args)
	if err != nil {
		return err
	}

	return json.Unmarshal(response.Response, into)
}

func (s session) receiveInto(into any) error {
	frame, err := s.Receive()
	if err != nil {
		return err
	}

	return json.Unmarshal(frame, into)
}

// readResponse returns the status and the reason of a response, and its result. The text of an error can differ.
func (s session) readResponse(r request) (object, error) {
	args := r.args
	if r.isOrder { // with a valid challenge, only its signature is wrong
		var c message.Challenge
		if err := s.callInto(message.OpChallenge, nil, &c); err != nil {
			return nil, err
		}
		args = with(args, "challenge", c.Challenge)
	}

	response, err := s.call(r.op, args)
	if err != nil {
		return nil, err
	}
	if response.Reason == message.ReasonUnknownOperation || strings.Contains(response.Error, " has no argument ") {
		return nil, errIncomparable
	}

	var result any
	if len(response.Response) > 0 {
		if err := json.Unmarshal(response.Response, &result); err != nil {
			return nil, err
		}
	}
	if fields, isObject := result.(object); isObject {
		r.normalize(fields, response.Response)
	}

	return object{"status": response.Status, "reason": response.Reason, "response": result}, nil
}

// readPages follows the cursors of a list, which can end its pages anywhere. It returns the items of all pages.
func (s session) readPages(r request) (any, error) {
	items := []any{}
	args := r.args
	for range maxPages {
		var page object
		if err := s.callInto(r.op, args, &page); err != nil {
			return nil, err
		}

		list, _ := page[r.pages].([]any)
		items = append(items, list[:min(len(list), maxPages-len(items))]...)
		if page["next"] == nil {
			break
		}
		args = with(args, "cursor", page["next"])
	}

	return object{r.pages: items}, nil
}

// readStream subscribes, reads the first frames with content, and unsubscribes.
func (s session) readStream(r request) (any, error) {
	result, err := s.readResponse(r)
	if err != nil || result["status"] != message.StatusOK {
		return result, err
	}

	var frames []any
	for skipped := 0; len(frames) < r.frames && skipped < maxSkippedFrames; {
		var frame object
		if err := s.receiveInto(&frame); err != nil {
			return nil, fmt.Errorf("the stream has ended after %d of %d frames: %w", len(frames), r.frames, err)
		}

		if reportsOnlyProgress(frame) {
			skipped++
			continue
		}
		r.deleteLocalFields(frame)
		frames = append(frames, frame)
	}
	result["frames"] = frames

	result["unsubscribe"], err = s.readResponse(request{op: message.OpUnsubscribe, args: arguments{"topics": r.args["topics"]}})
	return result, err
}

// reportsOnlyProgress reports whether a frame is one like {"topic": "events", "events": {"height": 9, "events": []}}.
func reportsOnlyProgress(frame object) bool {
	topic, _ := frame["topic"].(string)
	content, _ := frame[topic].(object)
	list, isList := content[topic].([]any)

	return isList && len(list) == 0
}

// checkWait sends a request that must wait for the next block.
func (s session) checkWait(r request) error {
	before, err := s.height()
	if err != nil {
		return err
	}

	response, err := s.readResponse(request{op: r.op, args: with(r.args, "minHeight", before+1)})
	if err != nil {
		return err
	}

	after, err := s.height()
	if err == nil && after <= before {
		return fmt.Errorf("it has returned status %v at height %d, although minHeight is %d", response["status"], after, before+1)
	}
	return err
}

// with returns a copy of arguments in which one has a value.
func with(args arguments, name string, value any) arguments {
	changed := arguments{}
	maps.Copy(changed, args)
	changed[name] = value

	return changed
}
