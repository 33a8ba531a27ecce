package node

import (
	"context"

	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

var errDrawClosed = errdefs.PermissionDenied.Errorf("the draw is closed to guests (spec.console.guestsClosed)")

// closedDraw is a backend that admits no guests. Earlier guests leave the draw at each start of their node.
type closedDraw struct{ *engine.Backend }

// Enter implements console.Backend.
func (closedDraw) Enter(context.Context, types.PrivateKey, uint64, uint64) error {
	return errDrawClosed
}
