// Package backfill fetches the blocks below a node's oldest one, as far as the node should keep them. That restores the
// history after a state sync, or after an increase of keepBlocks.
//
// It requests them with the messages of block sync, the newest first, and does not execute them. Their validator sets and
// seeds are pieces of state sync. The store is its only lasting state, so a restart continues below the oldest block.
//
// # What is verified
//
//   - The header has the hash that the next block names as its parent. The header covers the records.
//   - No hash covers the certificate, and the node passes it on to peers and clients. So it must have the valid
//     signatures of a quorum.
//   - The validators of that quorum follow from the stored changes of the validator set. The same changes prove the block
//     to clients. Where they have a gap, backfill first fetches the missing ones: see changeFetcher.
//   - A seed and the VRF proof of its block must yield the seed of the next height: see seedFetcher.
//
// # What stays unknown
//
// Events, and the guests in a draw, follow from the state. The node stores neither for a backfilled block, and reports
// them as missing. So it does with a draw for which no peer sends the seed.
package backfill
