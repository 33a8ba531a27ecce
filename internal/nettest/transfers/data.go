package transfers

import (
	"encoding/binary"
	"math/rand/v2"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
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
	source := rand.NewChaCha8(types.SumHash(key[:], binary.BigEndian.AppendUint64(nil, a.nonce)))

	data := make([]byte, k.dataBytes)
	_, _ = source.Read(data) // never returns an error
	return data
}
