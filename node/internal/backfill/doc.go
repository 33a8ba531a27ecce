// Package backfill fetches the blocks below a node's oldest one, as far as the node should keep them. That restores the
// history after a state sync.
//
// It requests them with the messages of block sync, the newest first, and does not execute them. The store is its only
// lasting state, so a restart continues below the oldest block.
//
// # What is verified
//
//   - The header has the hash that the next block names as its parent. The header covers the records.
//   - No hash covers the certificate, and the node passes it on to peers and clients. So it must have the valid
//     signatures of a quorum.
//   - The validators of that quorum follow from the stored changes of the validator set, which state sync has verified.
//     The same changes prove the block to clients. Where they have a gap, backfill ends.
//
// # What stays unknown
//
// Events and the participants of a draw follow from the state. A seed is a hash of the seed before it, so a later one does
// not reveal it. The node stores none of these for a backfilled block, and reports them as missing.
package backfill
