package eventlog

import (
	"encoding/binary"
	"encoding/hex"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A cursor is the position at which a page begins, and the beginning of the network id, in hexadecimal. Positions
// are the same on all nodes, and every position is a harmless place to begin.
const networkTagBytes = 4

func encodeCursor(network types.Hash, p position) string {
	return hex.EncodeToString(append(binary.BigEndian.AppendUint64(nil, uint64(p)), network[:networkTagBytes]...))
}

func decodeCursor(network types.Hash, cursor string) (position, error) {
	const hint = `pass "next" of the previous page of events unchanged, or start without a cursor`

	raw, err := hex.DecodeString(cursor)
	if err != nil || len(raw) != 8+networkTagBytes || position(binary.BigEndian.Uint64(raw)).height() == 0 {
		return 0, message.Errorf(message.StatusBadRequest, "the cursor was not issued by a node: %s", hint)
	}
	if string(raw[8:]) != string(network[:networkTagBytes]) {
		return 0, message.Errorf(message.StatusBadRequest,
			"the cursor belongs to another network, or the network was reset: %s", hint)
	}

	return position(binary.BigEndian.Uint64(raw)), nil
}
