package staking

import (
	"iter"
	"slices"

	"github.com/RaduBerinde/btreemap"
)

// table is a sorted map that is copied in constant time, and knows what has changed since.
//
// It is an interface for the sake of the compiler. If a field of State had the generic type, each package that uses a
// ledger would compile all its methods and those of the tree again, which takes longer than the package's own code.
type table[K comparable, V any] interface {
	copy() table[K, V]
	untrackedCopy() table[K, V]
	changedKeys() []K

	get(key K) V
	set(key K, value V)
	delete(key K)

	len() int
	firstKey() (key K, exists bool)
	from(key K) iter.Seq2[K, V]
	all() iter.Seq2[K, V]
}

type treeTable[K comparable, V any] struct {
	tree    *btreemap.BTreeMap[K, V]
	compare func(a, b K) int
	shared  bool // tree belongs to the original
	changed []K
	tracked bool // false in a table that is not a copy
}

func newTable[K comparable, V any](compare func(a, b K) int) table[K, V] {
	const degree = 4 // small nodes, because a change copies those on its path

	return &treeTable[K, V]{tree: btreemap.New[K, V](degree, compare), compare: compare}
}

func (t *treeTable[K, V]) copy() table[K, V] {
	return &treeTable[K, V]{tree: t.tree, compare: t.compare, shared: true, tracked: true}
}

// untrackedCopy returns a copy that has no changedKeys.
func (t *treeTable[K, V]) untrackedCopy() table[K, V] {
	return &treeTable[K, V]{tree: t.tree, compare: t.compare, shared: true}
}

func (t *treeTable[K, V]) len() int { return t.tree.Len() }

func (t *treeTable[K, V]) firstKey() (key K, exists bool) {
	key, _, exists = t.tree.Min()
	return key, exists
}

// get returns the zero value for a missing key.
func (t *treeTable[K, V]) get(key K) V {
	_, value, _ := t.tree.Get(key)
	return value
}

func (t *treeTable[K, V]) set(key K, value V) {
	t.beforeChange(key)
	t.tree.ReplaceOrInsert(key, value)
}

func (t *treeTable[K, V]) delete(key K) {
	t.beforeChange(key)
	t.tree.Delete(key)
}

func (t *treeTable[K, V]) beforeChange(key K) {
	if t.shared {
		t.tree = t.tree.Clone()
		t.shared = false
	}
	if t.tracked {
		t.changed = append(t.changed, key)
	}
}

// changedKeys returns the keys that were set or deleted since the copy, in order.
func (t *treeTable[K, V]) changedKeys() []K {
	return slices.Compact(slices.SortedFunc(slices.Values(t.changed), t.compare))
}

// from iterates in order, starting at a key. The table must not change meanwhile.
func (t *treeTable[K, V]) from(key K) iter.Seq2[K, V] {
	return t.tree.Ascend(btreemap.GE(key), btreemap.Max[K]())
}

func (t *treeTable[K, V]) all() iter.Seq2[K, V] {
	return t.tree.Ascend(btreemap.Min[K](), btreemap.Max[K]())
}
