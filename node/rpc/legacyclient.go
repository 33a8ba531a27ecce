package rpc

import (
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// isLegacyClient recognizes the Go clients up to release 0.2.0 by the default user agent, which later ones replace.
func isLegacyClient(handshake *http.Request) bool {
	return strings.HasPrefix(handshake.UserAgent(), "Go-http-client/")
}

// adapt returns a block as the client needs it.
//
// Go clients of 0.1.0 cannot decode a block whose signers record has the field "excused". Those of 0.2.0 need the field
// to verify a block. Both send the same requests, so they get the field only together with the certificate.
func (c *caller) adapt(b message.Block) message.Block {
	isCertified := b.Header != nil
	if !c.isLegacy || isCertified {
		return b
	}

	return withoutExcuses(b)
}

func hasExcuses(b message.Block) bool { return len(b.Items) > 0 && len(b.Items[0].Excused) > 0 }

// withoutExcuses does not modify the records of b, which the node shares. The ids in the JSON remain those of the chain.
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
