// Package jitter delays goroutines at random, as a busy machine does. No source file imports it: "make test-jitter"
// compiles the module with calls to it, so that code which relies on a lucky order of goroutines fails often.
package jitter

import (
	"math"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"time"
)

const (
	minPause = 100 * time.Microsecond
	maxPause = 10 * time.Millisecond

	// A site pauses half of its first calls, and then ever fewer, so that a busy loop stays fast.
	firstCalls  = 50
	firstStarts = 500 // more, because all tests of a package start the same goroutines
)

// calls counts by site, which is a hash of the position in the source.
var calls [math.MaxUint16 + 1]atomic.Int64

// Pause may delay its caller.
func Pause(site uint16) {
	pause(site, firstCalls)
}

// Late returns a function that may pause before it calls f, the body of a new goroutine.
func Late[F any](site uint16, f F) F {
	body := reflect.ValueOf(f)

	late := reflect.MakeFunc(body.Type(), func(args []reflect.Value) []reflect.Value {
		pause(site, firstStarts)

		if body.Type().IsVariadic() {
			return body.CallSlice(args)
		}
		return body.Call(args)
	})

	return late.Interface().(F)
}

func pause(site uint16, first int64) {
	if rand.Int64N(2*max(calls[site].Add(1), first)) >= first {
		return
	}

	// Each order of magnitude is equally likely.
	sleep(time.Duration(float64(minPause) * math.Pow(float64(maxPause/minPause), rand.Float64())))
}
