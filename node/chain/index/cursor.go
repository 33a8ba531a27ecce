package index

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A cursor is the position of the first record of a page, the beginnings of the network id and of the account's
// term id, and a checksum, in hexadecimal. It has no secret, so that it is valid on all nodes. The tags serve to
// explain mistakes. History checks that the account has a record at the position.
const (
	tagBytes    = 4
	cursorBytes = 8 + 3*tagBytes
)

var errForgedCursor = cursorError("was not issued by a node")

func cursorError(reason string) error {
	return message.Errorf(message.StatusBadRequest,
		`the cursor %s: pass "next" of the previous page unchanged, or start without a cursor`, reason)
}

func encodeCursor(network types.Hash, account types.Account, p position) string {
	body := binary.BigEndian.AppendUint64(nil, uint64(p))
	body = slices.Concat(body, network[:tagBytes], accountTerm(account).id()[:tagBytes])
	checksum := types.SumHash(body)

	return hex.EncodeToString(append(body, checksum[:tagBytes]...))
}

func decodeCursor(network types.Hash, account types.Account, cursor string) (position, error) {
	raw, err := hex.DecodeString(cursor)
	if err != nil || len(raw) != cursorBytes {
		return 0, errForgedCursor
	}

	p := position(binary.BigEndian.Uint64(raw))
	tags := slices.Collect(slices.Chunk(raw[8:], tagBytes))
	checksum := types.SumHash(raw[:cursorBytes-tagBytes])

	switch {
	case !bytes.HasPrefix(checksum[:], tags[2]) || p.height() == 0:
		return 0, errForgedCursor
	case !bytes.HasPrefix(network[:], tags[0]):
		return 0, cursorError("belongs to another network, or the network was reset")
	case !bytes.HasPrefix(accountTerm(account).id(), tags[1]):
		return 0, cursorError("belongs to another account")
	}

	return p, nil
}
