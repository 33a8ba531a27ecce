package types

import (
	"crypto/sha256"
	"encoding/hex"
	"testing"

	"pgregory.net/rapid"
)

// numberedIDs returns n different ids.
func numberedIDs(n int) []Hash {
	list := make([]Hash, n)
	for i := range list {
		list[i] = SumHash([]byte{byte(i), byte(i >> 8)})
	}
	return list
}

func prefixedHash(prefix byte, parts ...[]byte) Hash {
	h := sha256.New()
	h.Write([]byte{prefix})
	for _, p := range parts {
		h.Write(p)
	}
	return Hash(h.Sum(nil))
}

// referenceMerkleRoot is a simple second implementation. It builds the tree level by
// level and promotes an unpaired node.
func referenceMerkleRoot(ids []Hash) Hash {
	if len(ids) == 0 {
		return sha256.Sum256(nil)
	}
	var level []Hash
	for _, id := range ids {
		level = append(level, prefixedHash(0, id[:]))
	}
	for len(level) > 1 {
		var up []Hash
		for ; len(level) >= 2; level = level[2:] {
			up = append(up, prefixedHash(1, level[0][:], level[1][:]))
		}
		level = append(up, level...)
	}
	return level[0]
}

func TestMerkleRootMatchesReference(t *testing.T) {
	for n := range 300 {
		if list := numberedIDs(n); MerkleRoot(list) != referenceMerkleRoot(list) {
			t.Errorf("%d ids: the root differs from the reference", n)
		}
	}
}

// The root of an empty tree is specified in RFC 6962. The roots of one and two leaves are
// computed by hand.
func TestMerkleRootOfFew(t *testing.T) {
	const empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
	if MerkleRoot(nil).String() != empty {
		t.Errorf("the root of an empty tree is %v", MerkleRoot(nil))
	}
	a, b := SumHash([]byte("a")), SumHash([]byte("b"))
	leafA, leafB := prefixedHash(0, a[:]), prefixedHash(0, b[:])
	if MerkleRoot([]Hash{a}) != leafA || MerkleRoot([]Hash{a, b}) != prefixedHash(1, leafA[:], leafB[:]) {
		t.Error("the root of one or two leaves is wrong")
	}
}

// TestMerkleTreeOfRFC6962 uses the test vectors of Certificate Transparency. Their leaves
// do not have the length of ids, so the test covers the tree above the leaves only.
func TestMerkleTreeOfRFC6962(t *testing.T) {
	leaves := []string{"", "00", "10", "2021", "3031", "40414243", "5051525354555657", "606162636465666768696a6b6c6d6e6f"}
	roots := []string{
		"6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
		"fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
		"aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
		"d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
		"4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
		"76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
		"ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
		"5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
	}
	var hashes []Hash
	for i, leaf := range leaves {
		data, err := hex.DecodeString(leaf)
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, prefixedHash(0, data))
		if got := rootOfHashes(hashes); got.String() != roots[i] {
			t.Errorf("root of the first %d leaves is %v, want %s", i+1, got, roots[i])
		}
	}
}

// rootOfHashes is MerkleRoot for leaves that are already hashed.
func rootOfHashes(hashes []Hash) Hash {
	if len(hashes) == 1 {
		return hashes[0]
	}
	k := splitPoint(len(hashes))
	return nodeHash(rootOfHashes(hashes[:k]), rootOfHashes(hashes[k:]))
}

func TestMerkleProofs(t *testing.T) {
	for n := 1; n <= 70; n++ {
		list := numberedIDs(n)
		root := MerkleRoot(list)
		if got := NewMerkleTree(list).Root(); got != root {
			t.Errorf("%d ids: the tree has the root %s, expected %s", n, got, root)
		}
		for i := range list {
			path := MerkleProof(list, i)
			if !VerifyMerkleProof(root, list[i], i, n, path) {
				t.Errorf("%d ids: the proof for %d is rejected", n, i)
			}
			for other := -1; other <= n; other++ {
				if other != i && VerifyMerkleProof(root, list[i], other, n, path) {
					t.Errorf("%d ids: the proof for index %d is accepted for index %d", n, i, other)
				}
			}
		}
	}
}

// A modified proof is rejected.
func TestMerkleProofChanged(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 200).Draw(t, "count")
		list, i := numberedIDs(n), rapid.IntRange(0, n-1).Draw(t, "index")
		root, id, path := MerkleRoot(list), list[i], MerkleProof(list, i)
		switch change := rapid.IntRange(0, 5).Draw(t, "change"); {
		case change == 0:
			root[rapid.IntRange(0, 31).Draw(t, "byte")]++
		case change == 1:
			id[rapid.IntRange(0, 31).Draw(t, "byte")]++
		case change == 2 && len(path) > 0:
			path[rapid.IntRange(0, len(path)-1).Draw(t, "step")][rapid.IntRange(0, 31).Draw(t, "byte")]++
		case change == 3 && len(path) > 0:
			path = path[:len(path)-1]
		case change == 4:
			path = append(path, root)
		default:
			// An inner node is not accepted as a leaf.
			if len(path) == 0 {
				return
			}
			id, path, i, n = nodeHash(leafHash(list[i&^1]), leafHash(list[min(i|1, n-1)])), path[1:], i/2, (n+1)/2
		}
		if VerifyMerkleProof(root, id, i, n, path) {
			t.Fatalf("a modified proof is accepted")
		}
	})
}

func BenchmarkMerkleRoot(b *testing.B) {
	list := numberedIDs(1000)
	b.ReportAllocs()
	for b.Loop() {
		MerkleRoot(list)
	}
}
