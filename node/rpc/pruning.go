package rpc

import (
	"fmt"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// advisedBlocks is how far below the newest block an advised height is. The oldest height would be bad advice, because the
// next block prunes it. This one lasts for 900 more blocks, even with the smallest keepBlocks.
const advisedBlocks = 100

// explainPruned adds arguments that work to the error of a request for pruned blocks. It advises no archive, because the
// node does not know whether one has them.
func (q *query) explainPruned(err error) error {
	if errdefs.KindOf(err) != errdefs.Pruned {
		return err
	}

	hasCursor := len(q.values["cursor"]) > len(`""`)
	if hasCursor {
		return fmt.Errorf("%w; start again without the cursor", err)
	}
	if q.op.Name == message.OpBlocks {
		return fmt.Errorf(`%w; use a negative "start", such as -%d, which counts from the newest block`, err, advisedBlocks)
	}

	height, statusErr := q.advisedHeight()
	if statusErr != nil {
		return err
	}
	if q.values["from"] != nil && q.op.Name != message.OpStakes { // only its "to" can be too low
		return fmt.Errorf("%w; start at a recent height, such as %d", err, height)
	}
	return fmt.Errorf("%w; use a recent height, such as %d", err, height)
}

// advisedHeight returns a height whose block, draw and events the node has. If it has few, the height is in their middle.
func (q *query) advisedHeight() (uint64, error) {
	status, err := q.server.backend.Status(q.ctx)
	if err != nil {
		return 0, err
	}

	first := status.FirstExecutedHeight()
	if page, err := q.server.backend.Events(q.ctx, message.EventQuery{Limit: 1}); err == nil {
		first = max(first, page.Index.From)
	}

	if first > status.Height { // after a state sync
		return first, nil
	}
	return status.Height - min(advisedBlocks, (status.Height-first)/2), nil
}
