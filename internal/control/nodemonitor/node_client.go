package nodemonitor

import (
	"context"
	"errors"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// readBufferBytes of a connection: enough for a status. Larger responses take more reads.
const readBufferBytes = 2 << 10

// nodeClient implements poll.Connection with a websocket.
type nodeClient struct {
	*client.Client
	poller *Poller
}

// dial connects to a node. onReset follows if the node ends the connection.
func (p *Poller) dial(ctx context.Context, address string, onReset func()) (poll.Connection, error) {
	dialed, err := client.Dial(ctx, address, client.Options{ReadBuffer: readBufferBytes, Limits: p.limits(statusLimits)})
	if err != nil {
		return nil, err
	}

	if p.options.OnDisconnect != nil {
		p.wg.Go(func() {
			if <-dialed.Done(); !errors.Is(dialed.Err(), client.ErrClosed) {
				onReset()
			}
		})
	}
	return nodeClient{Client: dialed, poller: p}, nil
}

func (c nodeClient) AllowLists(isAllowed bool) {
	if isAllowed {
		c.SetLimits(c.poller.limits(listLimits))
	} else {
		c.SetLimits(c.poller.limits(statusLimits))
	}
}

// Close leaves the closing handshake, which may take a second, to the background.
func (c nodeClient) Close() { c.poller.wg.Go(c.Client.Close) }

func (c nodeClient) EvidenceList(ctx context.Context) (list message.EvidenceList, err error) {
	err = c.Do(ctx, message.OpEvidence, nil, &list)
	return list, err
}

func (c nodeClient) SubmitRecord(ctx context.Context, r *types.Record) string {
	var refused *client.Error
	if errors.As(c.Merge(ctx, r), &refused) && !refused.IsTemporary() {
		return refused.Error()
	}
	return ""
}
