package client

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// bookmark is the position of a loop, together with the chain in which it is valid. Programs store its text, and the
// clients for JavaScript and Python read it too, so all released formats must stay valid.
type bookmark struct {
	topic   message.Topic // records and events have separate indexes
	network types.Hash
	reverts uint32

	// The position of the next possible item.
	height uint64
	index  uint32

	// hash is the shortHash of the last block that was read. It is empty in a bookmark that release 0.6.0 has stored.
	hash string
}

// bookmarkFormat ends with fields whose fixed lengths reveal a text that was cut off. Without the last field, it is that
// of release 0.6.0. That field is last so that programs that split a bookmark find the others in their places.
var bookmarkFormat = regexp.MustCompile(`^([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})(?::([0-9a-f]{12}))?$`)

// shortHash returns 48 bits of a hash, or "" for none. They rule out an accident, and keep a bookmark below 128 characters.
func shortHash(hash types.Hash) string {
	if hash.IsZero() {
		return ""
	}
	return hash.String()[:12]
}

func (b bookmark) String() string {
	text := fmt.Sprintf("%s:%d:%d:%d:%s", b.topic, b.height, b.index, b.reverts, b.network)
	if b.hash == "" {
		return text
	}
	return text + ":" + b.hash
}

// lastHeight returns the height of the last block that was read, wholly or in part.
func (b bookmark) lastHeight() uint64 {
	if b.index > 0 {
		return b.height
	}
	return b.height - 1
}

// parseBookmark does not quote a wrong text, which can be huge or a secret.
func parseBookmark(text string, topic message.Topic) (bookmark, error) {
	match := bookmarkFormat.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil || match[1] != string(topic) {
		return bookmark{}, fmt.Errorf("the bookmark is invalid: pass the unchanged one of a loop over %s", topic)
	}

	height, heightErr := strconv.ParseUint(match[2], 10, 64)
	index, indexErr := strconv.ParseUint(match[3], 10, 32)
	reverts, revertsErr := strconv.ParseUint(match[4], 10, 32)

	b := bookmark{topic: topic, reverts: uint32(reverts), height: height, index: uint32(index), hash: match[6]}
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

	f.position = b
	f.isResumed = true

	// Without a hash, any revert may have removed the block.
	if b.hash == "" {
		f.origin = origin{reverts: b.reverts, isKnown: true}
	}

	return nil
}

// advance sets the position of the next item, and the bookmark of the caller. The hash is that of the current block.
func (f *follower[Item, Frame]) advance(height uint64, index uint32, hash types.Hash) {
	f.position = bookmark{
		topic: f.topic.Name(), network: f.network.ID(), reverts: f.origin.reverts, height: height, index: index, hash: shortHash(hash),
	}

	if f.bookmark != nil {
		*f.bookmark = f.position.String()
	}
}
