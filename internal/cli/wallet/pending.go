package wallet

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// checksumBytes is the part of a hash that ends an encoded client.Pending. A record with a typing error has another
// id, and would be reported as dropped when the real one is committed.
const checksumBytes = 4

var errDamagedPending = usage.Errorf("PENDING is incomplete or damaged: copy all of it, without line breaks")

// formatPending returns one word for a shell. The height comes first, so that it never begins with a hyphen.
// On a network that was reverted, a dot and the number of reverts follow.
func formatPending(p client.Pending) string {
	body := slices.Concat(binary.BigEndian.AppendUint64(nil, p.Height), p.NetworkID[:], p.Record.Raw())
	suffix := revertsSuffix(p.Reverts)

	return base64.RawURLEncoding.EncodeToString(append(body, checksumOf(body, suffix)...)) + suffix
}

func revertsSuffix(reverts uint32) string {
	if reverts == 0 {
		return ""
	}
	return fmt.Sprintf(".%d", reverts)
}

func checksumOf(body []byte, suffix string) []byte {
	hash := types.SumHash(slices.Concat(body, []byte(suffix)))
	return hash[:checksumBytes]
}

func parsePending(text string) (client.Pending, error) {
	const recordOffset = 8 + len(types.Hash{})

	text = usage.Clean(text)
	encoded, number, _ := strings.Cut(text, ".")
	reverts, _ := strconv.ParseUint(number, 10, 32) // the checksum covers it

	raw, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || len(raw) < recordOffset+checksumBytes {
		return client.Pending{}, errDamagedPending
	}

	body := raw[:len(raw)-checksumBytes]
	record, err := types.DecodeRecord(body[recordOffset:])
	if err != nil || !bytes.HasSuffix(raw, checksumOf(body, text[len(encoded):])) {
		return client.Pending{}, errDamagedPending
	}

	return client.Pending{
		Height: binary.BigEndian.Uint64(body), NetworkID: types.Hash(body[8:]), Record: record, Reverts: uint32(reverts),
	}, nil
}
