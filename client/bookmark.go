package client

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// bookmark is the position of a loop, together with the chain in which it is valid. Programs store its text, and the
// clients for JavaScript and Python read it too, so the format must not change.
type bookmark struct {
	topic   message.Topic // records and events have separate indexes
	network types.Hash
	reverts uint32

	// The position of the next possible item.
	height uint64
	index  uint32
}

// bookmarkFormat ends with the id, whose fixed length reveals a text that was cut off.
var bookmarkFormat = regexp.MustCompile(`^([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})$`)

func (b bookmark) String() string {
	return fmt.Sprintf("%s:%d:%d:%d:%s", b.topic, b.height, b.index, b.reverts, b.network)
}

// parseBookmark does not quote a wrong text, which can be huge or a secret.
func parseBookmark(text string, topic message.Topic) (bookmark, error) {
	match := bookmarkFormat.FindStringSubmatch(text)
	if match == nil || match[1] != string(topic) {
		return bookmark{}, fmt.Errorf("the bookmark is invalid: pass the unchanged one of a loop over %s", topic)
	}

	height, heightErr := strconv.ParseUint(match[2], 10, 64)
	index, indexErr := strconv.ParseUint(match[3], 10, 32)
	reverts, revertsErr := strconv.ParseUint(match[4], 10, 32)

	b := bookmark{topic: topic, reverts: uint32(reverts), height: height, index: uint32(index)}
	networkErr := b.network.UnmarshalText([]byte(match[5]))

	return b, errors.Join(heightErr, indexErr, revertsErr, networkErr)
}

// readBookmark moves the follower to the bookmark of the caller, if there is one.
func (f *follower[Item, Frame]) readBookmark() error {
	if f.bookmark == nil || *f.bookmark == "" {
		return nil
	}

	b, err := parseBookmark(*f.bookmark, f.topic.Name())
	if err != nil {
		return err
	}
	if b.network != f.network.ID() {
		return fmt.Errorf("%w: the bookmark is of network %s, not %s", ErrOtherNetwork, b.network, f.network.ID())
	}

	f.from = b.height
	f.index = b.index
	f.origin = origin{reverts: b.reverts, isKnown: true}
	f.isResumed = true

	return nil
}

// advance sets the position of the next item, and the bookmark of the caller.
func (f *follower[Item, Frame]) advance(height uint64, index uint32) {
	f.from = height
	f.index = index

	if f.bookmark != nil {
		*f.bookmark = bookmark{topic: f.topic.Name(), network: f.network.ID(), reverts: f.origin.reverts, height: height, index: index}.String()
	}
}
