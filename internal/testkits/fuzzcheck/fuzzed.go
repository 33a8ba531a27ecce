// Package fuzzcheck contains checks for fuzz tests of parsers: errors must be readable, and the
// memory must be proportional to the input.
package fuzzcheck

import (
	"runtime/metrics"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

const (
	// maxErrorBytes is the maximum size of an error message. Messages must truncate the values that
	// they quote.
	maxErrorBytes = 1024
	// baseBytes and bytesPerInputByte limit the heap allocations for an input.
	baseBytes         = 64 << 10
	bytesPerInputByte = 64
)

// CheckError checks that the error, if any, is one line of printable text.
func CheckError(t testing.TB, err error) {
	t.Helper()
	if err == nil {
		return
	}
	text := err.Error()
	if text == "" || len(text) > maxErrorBytes || !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
		t.Errorf("the error is not one line of printable text: %.2000q", text)
	}
}

// CheckMemory checks that the heap allocations of read are proportional to the size of the input.
func CheckMemory(t testing.TB, size int, read func()) {
	t.Helper()
	CheckAllocation(t, uint64(baseBytes+bytesPerInputByte*size), read)
}

// CheckAllocation checks that do allocates at most limit bytes on the heap. Allocations of other
// goroutines count too, so it uses the minimum of three runs.
func CheckAllocation(t testing.TB, limit uint64, do func()) {
	t.Helper()
	spent := allocatedBytes(do)
	for try := 1; try < 3 && spent > limit; try++ {
		spent = min(spent, allocatedBytes(do))
	}
	if spent > limit {
		t.Errorf("%d bytes were allocated on the heap, want at most %d", spent, limit)
	}
}

// CheckAllocationOnce is CheckAllocation for functions that can run only once. limit must allow for
// other goroutines.
func CheckAllocationOnce(t testing.TB, limit uint64, do func()) {
	t.Helper()
	if spent := allocatedBytes(do); spent > limit {
		t.Errorf("%d bytes were allocated on the heap, want at most %d", spent, limit)
	}
}

// allocatedBytes returns the heap allocations of do, to a few pages. Unlike runtime.ReadMemStats it
// does not stop the world.
func allocatedBytes(do func()) uint64 {
	heap := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(heap)
	before := heap[0].Value.Uint64()
	do()
	metrics.Read(heap)
	return heap[0].Value.Uint64() - before
}
