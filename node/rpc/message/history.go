package message

import "github.com/posnet/posnet/node/types"

// CommittedRecord is a record with its position in the chain.
type CommittedRecord struct {
	ID     types.Hash `json:"id"`
	Height uint64     `json:"height"`
	Index  uint32     `json:"index"`  // position in the block, from 0
	Time   Timestamp  `json:"time"`   // of the block
	Record Item       `json:"record"` // with its id, and with t as a string
}

// IndexStatus describes the index of accounts and block hashes, or that of events.
type IndexStatus struct {
	From     uint64 `json:"from"`     // height of the oldest indexed block
	Head     uint64 `json:"head"`     // height of the newest indexed block
	Complete bool   `json:"complete"` // the index begins with block 1
	Building bool   `json:"building"` // the node is fetching or indexing blocks below From
}

// History is the response of op history.
type History struct {
	Account types.Account     `json:"account"`
	Exists  bool              `json:"exists"`  // the account has tokens, a nonce, or an indexed record
	Records []CommittedRecord `json:"records"` // the newest first; a page can be shorter than its limit
	// Next is the cursor of the next page, which is valid on all nodes of the network. It is empty if the
	// index has no older record.
	Next  string      `json:"next,omitempty"`
	Index IndexStatus `json:"index"`
}

// BlockRecords is an event of the topic records. With it, the subscriber has all matching records up to
// Height, and can resume from Height+1.
type BlockRecords struct {
	Height  uint64            `json:"height"`
	Records []CommittedRecord `json:"records"` // of this block, in order; empty if none matches
	// Hash is that of the block.
	Hash types.Hash `json:"hash,omitzero"`
}
