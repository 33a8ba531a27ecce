package store

import "unique"

// chunkBytes is the unit in which all MemoryDisks of a process share equal data. Each node of a simulation stores the same
// block, followed by a certificate of its own, so whole values are rarely equal.
const chunkBytes = 4 << 10

// storedValue is an immutable value on a MemoryDisk.
type storedValue struct {
	chunks *[]unique.Handle[string] // a pointer keeps the many short values small; they have none
	rest   string
}

func newStoredValue(value []byte) storedValue {
	if len(value) < chunkBytes {
		return storedValue{rest: string(value)}
	}

	chunks := make([]unique.Handle[string], 0, len(value)/chunkBytes)
	for ; len(value) >= chunkBytes; value = value[chunkBytes:] {
		chunks = append(chunks, unique.Make(string(value[:chunkBytes])))
	}
	return storedValue{&chunks, string(value)}
}

// bytes returns a copy of the value.
func (v storedValue) bytes() []byte {
	if v.chunks == nil {
		return []byte(v.rest)
	}

	value := make([]byte, 0, len(*v.chunks)*chunkBytes+len(v.rest))
	for _, chunk := range *v.chunks {
		value = append(value, chunk.Value()...)
	}
	return append(value, v.rest...)
}
