package transfers

import (
	"crypto/sha3"
	"encoding/binary"

	"github.com/posnet/posnet/node/rpc/message"
)

// maxRequestData limits the data of a request's transfers together. As hex, it fills half of what a node accepts.
// The other half is enough for the remaining fields of maxBatch transfers.
const maxRequestData = message.MaxFrameBytes / 4

// batchLimit returns how many transfers fit into a request, up to limit.
func (k *tracker) batchLimit(limit int) int {
	if k.dataBytes == 0 {
		return limit
	}
	return min(limit, maxRequestData/k.dataBytes)
}

// nextData returns the data of an account's next transfer. It follows from the account and its nonce, and so from the seed of
// the load's keys. No two transfers have the same data, and compression gains nothing.
func (k *tracker) nextData(a *account) []byte {
	if k.dataBytes == 0 {
		return nil
	}

	key := a.key.Public()
	return sha3.SumSHAKE128(binary.BigEndian.AppendUint64(key[:], a.nonce), k.dataBytes)
}
