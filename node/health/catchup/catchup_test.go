package catchup_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/health/catchup"
)

func TestDeadline(t *testing.T) {
	type poll = map[string]uint64
	const limit, ended = 10, 1000 // seconds

	for name, c := range map[string]struct {
		at   func(second uint64) poll
		want uint64
	}{
		"a stuck node on a fast chain":  {func(s uint64) poll { return poll{"a": 5000 + 100*s, "b": 4950 + 100*s, "c": 7} }, limit},
		"a node with the usual lag":     {func(s uint64) poll { return poll{"a": 5000 + s, "b": 4979 + s} }, limit},
		"one that trails by more":       {func(s uint64) poll { return poll{"a": 5000 + s, "b": 4978 + s} }, ended},
		"a replay":                      {func(s uint64) poll { return poll{"a": 5000, "b": min(50*s, 5000)} }, 99 + limit},
		"a replay that gets stuck":      {func(s uint64) poll { return poll{"a": 5000, "b": min(s, 30)} }, 30 + limit},
		"a node that has lost its data": {func(s uint64) poll { return poll{"a": 5000, "b": 5000 - min(s, 1)*5000} }, limit},
		"its first response is no progress": {func(s uint64) poll {
			if s < 5 {
				return poll{"a": 5000}
			}
			return poll{"a": 5000, "b": 100}
		}, limit},
		"it misses each second poll": {func(s uint64) poll {
			if s%2 == 1 {
				return poll{"a": 5000}
			}
			return poll{"a": 5000, "b": min(s, 30)}
		}, 30 + limit},
	} {
		d := catchup.NewDeadline(limit*time.Second, time.Unix(0, 0))

		var second uint64
		for ; second < ended; second++ {
			now := time.Unix(int64(second), 0)
			if d.Observe(c.at(second), now); d.IsOver(now) {
				break
			}
		}

		if second != c.want {
			t.Errorf("%s: the limit ends after %d s, want %d", name, second, c.want)
		}
	}
}
