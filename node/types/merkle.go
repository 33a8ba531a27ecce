package types

import (
	"crypto/sha256"
	"math/bits"
	"slices"
)

// The Merkle tree over a block's record ids follows RFC 6962, section 2.1. Leaves and
// inner nodes are hashed with different prefixes to prevent second-preimage attacks.

func leafHash(id Hash) Hash {
	var b [1 + 32]byte // no heap allocation: a block has thousands of leaves
	copy(b[1:], id[:])
	return sha256.Sum256(b[:])
}

func nodeHash(l, r Hash) Hash {
	b := [1 + 32 + 32]byte{1}
	copy(b[1:], l[:])
	copy(b[33:], r[:])
	return sha256.Sum256(b[:])
}

func splitPoint(n int) int { return 1 << (bits.Len(uint(n-1)) - 1) }

// MerkleRoot returns the RFC 6962 tree hash of ids. For an empty list this is the hash of
// the empty string.
func MerkleRoot(ids []Hash) Hash {
	switch len(ids) {
	case 0:
		return SumHash()
	case 1:
		return leafHash(ids[0])
	}
	k := splitPoint(len(ids))
	return nodeHash(MerkleRoot(ids[:k]), MerkleRoot(ids[k:]))
}

// MerkleProof returns the audit path of RFC 6962, section 2.1.1, for the id at index,
// starting with the leaf's sibling.
func MerkleProof(ids []Hash, index int) []Hash { return NewMerkleTree(ids).Proof(index) }

// MerkleTree keeps all nodes of a tree, so that a proof needs no hashing. It takes 64 bytes for each id.
type MerkleTree struct {
	// levels begins with the leaves and ends with the root. The last node of a level moves up unchanged if it has no
	// sibling, which gives the tree of RFC 6962.
	levels [][]Hash
}

// NewMerkleTree returns the tree of ids.
func NewMerkleTree(ids []Hash) MerkleTree {
	level := make([]Hash, len(ids))
	for i, id := range ids {
		level[i] = leafHash(id)
	}

	levels := [][]Hash{level}
	for len(level) > 1 {
		parents := make([]Hash, 0, (len(level)+1)/2)
		for children := range slices.Chunk(level, 2) {
			parent := children[0]
			if len(children) == 2 {
				parent = nodeHash(children[0], children[1])
			}
			parents = append(parents, parent)
		}

		level = parents
		levels = append(levels, level)
	}

	return MerkleTree{levels}
}

// Root returns the MerkleRoot of the ids.
func (t MerkleTree) Root() Hash {
	if len(t.levels) == 0 || len(t.levels[0]) == 0 {
		return MerkleRoot(nil)
	}
	return t.levels[len(t.levels)-1][0]
}

// Proof returns the MerkleProof of the id at index.
func (t MerkleTree) Proof(index int) []Hash {
	var path []Hash
	for _, level := range t.levels {
		if sibling := index ^ 1; sibling < len(level) {
			path = append(path, level[sibling])
		}
		index /= 2
	}
	return path
}

// VerifyMerkleProof reports whether path proves that id is at index in a tree of count
// ids with this root.
func VerifyMerkleProof(root, id Hash, index, count int, path []Hash) bool {
	if index < 0 || index >= count {
		return false
	}
	sum, ok := rootOfProof(leafHash(id), index, count, path)
	return ok && sum == root
}

// rootOfProof is the inverse of MerkleProof.
func rootOfProof(leaf Hash, index, count int, path []Hash) (root Hash, ok bool) {
	last := len(path) - 1
	if count == 1 || last < 0 {
		return leaf, count == 1 && last < 0
	}
	k := splitPoint(count)
	if index < k {
		root, ok = rootOfProof(leaf, index, k, path[:last])
		return nodeHash(root, path[last]), ok
	}
	root, ok = rootOfProof(leaf, index-k, count-k, path[:last])
	return nodeHash(path[last], root), ok
}
