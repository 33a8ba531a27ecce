package wallet

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"slices"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// checksumBytes is the part of a hash that ends an encoded client.Pending. A record with a typing error has another
// id, and would be reported as dropped when the real one is committed.
const checksumBytes = 4

var errDamagedPending = usage.Errorf("PENDING is incomplete or damaged: copy all of it, without line breaks")

// formatPending returns one word for a shell. The height comes first, so that it never begins with a hyphen.
func formatPending(p client.Pending) string {
	body := slices.Concat(binary.BigEndian.AppendUint64(nil, p.Height), p.NetworkID[:], p.Record.Raw())
	checksum := types.SumHash(body)

	return base64.RawURLEncoding.EncodeToString(append(body, checksum[:checksumBytes]...))
}

func parsePending(text string) (client.Pending, error) {
	const recordOffset = 8 + len(types.Hash{})

	raw, err := base64.RawURLEncoding.DecodeString(usage.Clean(text))
	if err != nil || len(raw) < recordOffset+checksumBytes {
		return client.Pending{}, errDamagedPending
	}

	body := raw[:len(raw)-checksumBytes]
	checksum := types.SumHash(body)
	record, err := types.DecodeRecord(body[recordOffset:])
	if err != nil || !bytes.HasSuffix(raw, checksum[:checksumBytes]) {
		return client.Pending{}, errDamagedPending
	}

	return client.Pending{Height: binary.BigEndian.Uint64(body), NetworkID: types.Hash(body[8:]), Record: record}, nil
}
