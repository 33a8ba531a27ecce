package test

import (
	"os"
	"sync"
)

// ballastBytes trades memory for speed. A small simulation allocates much and keeps little, so that it would collect
// garbage all the time. Unlike a higher GOGC, a ballast does not multiply the heap of a large one.
const ballastBytes = 64 << 20

// collectLessGarbage allows ballastBytes of further garbage until the program ends, unless the user has set GOGC.
var collectLessGarbage = sync.OnceValue(func() (ballast []byte) {
	if os.Getenv("GOGC") != "" {
		return nil
	}
	return make([]byte, ballastBytes) // is never touched, and OnceValue keeps it alive
})
