package client

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// HistoryArgs select a page of an account's history.
type HistoryArgs struct {
	Limit  int    `json:"limit,omitempty"`  // 1 to message.MaxHistory; default: message.DefaultHistory
	Cursor string `json:"cursor,omitempty"` // Next of the previous page; empty: the newest records
}

type accountArgs struct {
	Account types.Account `json:"account"`
	minHeightArgs
}

// History returns records of an account, newest first. A page can be shorter than its limit: continue until
// Next is empty. The Index of the response says whether the node knows the whole history.
func (c *Client) History(ctx context.Context, account types.Account, a HistoryArgs) (out message.History, err error) {
	err = c.Do(ctx, message.OpHistory, struct {
		accountArgs
		HistoryArgs
	}{accountArgs{account, c.minHeightArgs()}, a}, &out)
	if err != nil {
		return out, err
	}

	c.observeHeight(out.Index.Head)
	return out, checkRecords(out.Records)
}

// checkRecords checks what readers use without a check.
func checkRecords(records []message.CommittedRecord) error {
	for _, r := range records {
		if r.Record.Record == nil || r.Record.ID() != r.ID {
			return fmt.Errorf("the node sent an invalid record: it does not have the id %s", r.ID)
		}
	}

	return nil
}
