package main

import (
	"strings"

	"gotest.tools/gotestsum/testjson"
)

const (
	// fullPrefix is what package suitetest logs for a test that is skipped, smaller or has a fixed seed in the first tier.
	fullPrefix = "runs in make test-full: "

	// rapidPassed is what a property test logs. The second tier gives it a new seed.
	rapidPassed = "[rapid] OK, passed "
)

// deferredTests has the top-level tests that leave work to the second tier, by package.
type deferredTests map[string]map[string]bool

func (d deferredTests) observe(event testjson.TestEvent) {
	isDeferred := strings.Contains(event.Output, fullPrefix) || strings.Contains(event.Output, rapidPassed)
	if !isDeferred || event.Test == "" {
		return
	}

	if d[event.Package] == nil {
		d[event.Package] = map[string]bool{}
	}
	test, _, _ := strings.Cut(event.Test, "/")
	d[event.Package][test] = true
}
