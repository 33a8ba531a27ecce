package rpc

import (
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// legacyClient adapts blocks to the Go clients up to release 0.2.0. It is nil for all other clients.
//
// Those of 0.1.0 cannot decode a block whose signers record has the field "excused". Those of 0.2.0 need the field to
// verify a block. Both send the same requests, so they get the field only together with the certificate.
type legacyClient struct {
	newestOps [len(trustedProofOps)]message.Op // belongs to the reader of the connection
}

// trustedProofOps are the requests of "posnet proof --trust", which uses only the header of the block. If 0.1.0 can
// decode that block, it goes on to report the actual obstacle: the protocol version.
var trustedProofOps = [...]message.Op{message.OpGenesis, message.OpProof, message.OpRecord, message.OpBlock}

// detectLegacyClient recognizes the default user agent of Go, which later clients replace.
func detectLegacyClient(handshake *http.Request) *legacyClient {
	if !strings.HasPrefix(handshake.UserAgent(), "Go-http-client/") {
		return nil
	}

	return &legacyClient{}
}

// observe is called before each operation.
func (l *legacyClient) observe(op message.Op) {
	if l != nil {
		last := copy(l.newestOps[:], l.newestOps[1:])
		l.newestOps[last] = op
	}
}

// adapt returns a block as the client needs it. Only the reader of the connection may pass a certified one.
func (l *legacyClient) adapt(b message.Block) message.Block {
	if l == nil || b.Header != nil && l.newestOps != trustedProofOps {
		return b
	}

	return withoutExcuses(b)
}

func hasExcuses(b message.Block) bool { return len(b.Items) > 0 && len(b.Items[0].Excused) > 0 }

// withoutExcuses does not modify the records of b, which the node shares. All ids remain those of the chain.
func withoutExcuses(b message.Block) message.Block {
	if !hasExcuses(b) {
		return b
	}

	signers := *b.Items[0].Record
	signers.Excused = nil

	b.Items = slices.Clone(b.Items)
	b.Items[0].Record = &signers

	return b
}
