package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	blockEventPrefix = eventPrefix + `"blocks","block":`
	itemsName        = "items"

	// maxShortcutItemBytes is too little for the 10,000 levels of nesting that encoding/json rejects.
	maxShortcutItemBytes = 16 << 10
)

var errLongItem = errors.New("the item is too long for the shortcut")

// decodeEvent has the results of json.Unmarshal.
//
// That function reads the items of a block twice before it lets each parse itself. The shortcut therefore gives it the
// frame without the items. Any unusual or invalid frame takes the long way, which also words the errors.
func decodeEvent(text []byte) (message.Event, error) {
	if e, ok := decodeBlockEvent(text); ok {
		return e, nil
	}

	var e message.Event
	err := json.Unmarshal(text, &e)
	return e, err
}

// decodeBlockEvent is the shortcut. It accepts only the valid event of a block with items.
func decodeBlockEvent(text []byte) (e message.Event, ok bool) {
	before, list, after, ok := cutItems(text)
	if !ok || json.Unmarshal(slices.Concat(before, []byte("[]"), after), &e) != nil {
		return message.Event{}, false
	}

	err := jsonscan.Array(list, func(value []byte) error {
		if len(value) > maxShortcutItemBytes {
			return errLongItem
		}

		var item message.Item
		err := item.UnmarshalJSON(value)
		e.Block.Items = append(e.Block.Items, item)
		return err
	})
	return e, err == nil
}

// cutItems splits a frame around the items of its block. The block must be the last member of the frame.
func cutItems(text []byte) (before, list, after []byte, ok bool) {
	members, isBlockEvent := bytes.CutPrefix(text, []byte(blockEventPrefix))
	if !isBlockEvent {
		return nil, nil, nil, false
	}

	block := bytes.TrimSuffix(bytes.TrimSpace(members), []byte("}"))
	err := jsonscan.Object(block, func(name, value []byte) error {
		if bytes.EqualFold(name, []byte(itemsName)) { // as in encoding/json, where the last such member counts
			list = value
		}
		return nil
	})
	if err != nil || list == nil {
		return nil, nil, nil, false
	}

	// The first occurrence of the name could belong to a nested object, so compare the addresses.
	_, rest, isFound := bytes.Cut(text, []byte(`"`+itemsName+`":`))
	if !isFound || len(rest) == 0 || &rest[0] != &list[0] {
		return nil, nil, nil, false
	}
	return text[:len(text)-len(rest)], list, rest[len(list):], true
}
