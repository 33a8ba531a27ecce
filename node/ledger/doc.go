// Package ledger implements the state of a network and the rules by which blocks change it.
// It is deterministic: it does not use a clock, goroutines or the order of maps.
//
// # Block execution
//
// A State is the result of all blocks up to a height. NewExecution starts the execution of
// the next block. Apply applies records one by one and rejects invalid ones. Finalize
// applies the rest, such as the block reward, and returns a StateDelta. Commit applies the
// delta to the State and returns the changed entries for storage. An execution never
// modifies the State, and several can exist at a time.
//
// # Entries
//
// The state is a set of key-value entries. Integers are big-endian. Sizes in bytes are in
// brackets.
//
//	key                          value
//	"m"                          network[32] height[8] time[8] unsigned[4] seed[32] minted[8]
//	"a" kind[1] account[32|16]   balance[8] nonce[8]; no entry if both are 0
//	"o" t[8] record id[32]       1[1]: this unsigned record was accepted
//	"v" 1[1]                     validators of height+1: count[4], then each one as
//	                             length[4] and canonical encoding, sorted by key
//	"v" 2[1]                     validators of height+2, in the same format
//	"g" session[32]              host[32] balance[8] bpm[8] pending[1] from[8] until[8]
//
// "time" is the header time of the last block. "unsigned" counts the unsigned records of all
// blocks whose header time is in the same second, up to the last one.
//
// A network with staking also has "v" 0[1], the validators of the last block, and the entries of
// node/ledger/staking/README.md, whose keys start with "s".
//
// # Protocol versions
//
// The genesis selects the rules. In version 0, the entries have no "time", "unsigned" and "t":
// unsigned records have no rate limit and never expire. Any 32 bytes can receive tokens.
// Version 2 adds data in transfers and staking, each only if the genesis enables it. Version 3
// changes only the rules of staking.
//
// # Digest
//
// The digest is the root of a compact sparse Merkle trie. The path of an entry is the
// SHA-256 of its key, most significant bit first. A trie with one entry is a leaf. A larger
// trie splits at the first bit in which its paths differ, counted from 0, into the entries
// with 0 and those with 1 at that bit.
//
//	leaf  = SHA-256(0x00 || path[32] || value)
//	inner = SHA-256(0x01 || bit[1] || root of the zeros[32] || root of the ones[32])
//
// The digest depends on the entries only, not on the order of changes. Without entries it is
// 32 zero bytes, which is not a valid state.
package ledger
