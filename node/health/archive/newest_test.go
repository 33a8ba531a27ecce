package archive_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestHeadWatch(t *testing.T) {
	type series func(second uint64) archive.Holder

	at := func(height uint64) archive.Holder {
		return archive.Holder{Node: archive.Node{Status: &message.Status{Height: height}}}
	}
	staysAt := func(height uint64) series { return func(uint64) archive.Holder { return at(height) } }
	growsFrom := func(height uint64) series { return func(s uint64) archive.Holder { return at(height + s) } }
	isDown := func(uint64) archive.Holder { return archive.Holder{Node: archive.Node{LastHeight: 11}} }

	for name, tt := range map[string]struct {
		node, peer series
		seconds    uint64
	}{
		"the peer is level":          {staysAt(11), staysAt(11), 0},
		"it catches up":              {staysAt(11), growsFrom(7), 4},
		"it always lags":             {growsFrom(11), growsFrom(7), 4},
		"it does not respond":        {staysAt(11), isDown, 0},
		"the node does not respond":  {isDown, growsFrom(7), 4},
		"the node is on a fork":      {staysAt(11), staysAt(7), 60},
		"the chain has begun afresh": {func(s uint64) archive.Holder { return at(11 - 10*min(s, 1)) }, staysAt(1), 1},
	} {
		var w archive.HeadWatch
		isWaiting := func(s uint64) bool {
			d := archive.Deletion{Nodes: []archive.Holder{tt.node(s)}, Peers: []archive.Holder{tt.peer(s)}}
			_, isClosing := w.Update(d, time.Unix(int64(s), 0)).Find(archive.Gap.IsClosing)
			return isClosing
		}

		var seconds uint64
		for seconds <= tt.seconds && isWaiting(seconds) {
			seconds++
		}
		if seconds != tt.seconds {
			t.Errorf("%s: it waits %d s", name, seconds)
		}
	}
}
