package suitetest

import (
	"os"
	"strconv"
	"testing"
)

const (
	// SeedVariable is the environment variable with the seed of random tests.
	SeedVariable = "POSNET_TEST_SEED"

	// DefaultSeed is the seed of the first tier.
	DefaultSeed = 1

	// seedsPerRange is more than any test runs, so that the ranges of two seeds of the suite do not overlap.
	seedsPerRange = 1_000_000
)

// Seed returns the seed for a random test. If the test fails, it logs how to run it again with that seed.
func Seed(t testing.TB) uint64 {
	t.Helper()

	if !isFull() {
		t.Log(fullPrefix + "a new seed")
	}

	text := os.Getenv(SeedVariable)
	if text == "" {
		return DefaultSeed
	}

	seed, err := strconv.ParseUint(text, 10, 32)
	if err != nil || seed == 0 {
		t.Fatalf("%s is %q: set it to a positive 32-bit integer", SeedVariable, text)
	}

	t.Cleanup(func() {
		if t.Failed() {
			t.Log(replayLine(t.Name(), SeedVariable+"="+text))
		}
	})
	return seed
}

// FirstSeed returns the first of a range of seeds, for a test that runs many. It is 0 in the first tier.
func FirstSeed(t testing.TB) uint64 {
	t.Helper()

	return (Seed(t) - DefaultSeed) * seedsPerRange
}
