package failover_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var network = types.Hash{1}

// usable are the kinds of nodes of the network, the best one first.
var usable = []string{"healthy", "blocked", "syncing", "pruned"}

var statuses = map[string]message.Status{
	"healthy": {NetworkID: network, Ready: true},
	"blocked": {NetworkID: network, Ready: true, Warning: "no quorum"},
	"syncing": {NetworkID: network},
	"pruned":  {NetworkID: network, Ready: true, EarliestHeight: 10},
	"foreign": {NetworkID: types.Hash{2}, Ready: true},

	"backfilled": {NetworkID: network, Ready: true, EarliestHeight: 1, Backfill: &message.Backfill{ExecutedFrom: 10}},
	"fetching":   {NetworkID: network, EarliestHeight: 10, Backfill: &message.Backfill{Active: true, Remaining: 5, ExecutedFrom: 10}},
}

// hosts maps URLs to kinds of nodes, and counts the open connections.
type hosts struct {
	kinds map[string]string
	open  atomic.Int64
}

type connection struct {
	hosts *hosts
	kind  string
}

func dial(_ context.Context, url string, h *hosts) (connection, error) {
	if h.kinds[url] == "down" {
		return connection{}, errors.New("refused")
	}
	h.open.Add(1)

	return connection{h, h.kinds[url]}, nil
}

func (c connection) Close() { c.hosts.open.Add(-1) }

func (c connection) Status(ctx context.Context) (message.Status, error) {
	if c.kind == "silent" {
		<-ctx.Done()
	}

	return statuses[c.kind], ctx.Err()
}

func isOtherNetwork(err error) bool { return errors.As(err, new(*failover.OtherNetworkError)) }

func TestAllCombinationsOfThreeNodes(t *testing.T) {
	kinds := append([]string{"foreign", "down", "silent"}, usable...)
	synctest.Test(t, func(t *testing.T) {
		for _, a := range kinds {
			for _, b := range kinds {
				for _, c := range kinds {
					checkChoice(t, map[string]string{"a": a, "b": b, "c": c})
				}
			}
		}
	})
}

func checkChoice(t *testing.T, kinds map[string]string) {
	t.Helper()

	order := []string{"b", "c", "a"}
	var want string
	for _, kind := range usable {
		if i := slices.IndexFunc(order, func(url string) bool { return kinds[url] == kind }); i >= 0 {
			want = order[i]
			break
		}
	}

	h := &hosts{kinds: kinds}
	preference := failover.Preference{After: "a", Block: 5}
	n, err := failover.New(dial, network).DialBest(t.Context(), []string{"a", "b", "c"}, h, preference)

	var got string
	if err == nil {
		got = n.URL
		n.Client.Close()
	}
	isGone := strings.Count(fmt.Sprint(kinds), "foreign") == len(kinds)
	if got != want || h.open.Load() != 0 || isOtherNetwork(err) != isGone {
		t.Errorf("%v: got %q with error %v and %d other connections, want %q", kinds, got, err, h.open.Load(), want)
	}
}

func TestReset(t *testing.T) {
	urls := []string{"a", "b"}
	h := &hosts{kinds: map[string]string{"a": "healthy", "b": "foreign"}}
	if err := failover.New(dial, types.Hash{}).Identify(t.Context(), urls, h); !isOtherNetwork(err) {
		t.Errorf("nodes of two networks: got %v", err)
	}

	h.kinds["b"] = "down"
	d := failover.New(dial, types.Hash{})
	if err := d.Identify(t.Context(), urls, h); err != nil || d.Network != network {
		t.Fatalf("got network %s and error %v", d.Network, err)
	}

	h.kinds["a"] = "foreign"
	if _, err := d.DialBest(t.Context(), urls, h, failover.Preference{}); !isOtherNetwork(err) || h.open.Load() != 0 {
		t.Errorf("another network at a known URL: got %v and %d connections", err, h.open.Load())
	}
}

func TestOnlyTheLastResortGetsTheFullTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for kind, want := range map[string]time.Duration{"silent": 12 * time.Second, "syncing": 2 * time.Second} {
			h := &hosts{kinds: map[string]string{"a": kind, "b": "silent"}}
			start := time.Now()
			_, err := failover.New(dial, network).DialBest(t.Context(), []string{"a", "b"}, h, failover.Preference{})
			if got := time.Since(start); got != want {
				t.Errorf("a %s and a silent node take %v, want %v (error: %v)", kind, got, want, err)
			}
		}
	})
}

func TestFetchingNodeRanksBetweenOthers(t *testing.T) {
	for _, tt := range []struct {
		other      string
		preference failover.Preference
		want       string
	}{
		{"pruned", failover.Preference{Block: 5}, "fetching"},
		{"pruned", failover.Preference{Block: 4}, "pruned"},
		{"pruned", failover.Preference{Block: 5, NeedsEvents: true}, "pruned"},
		{"syncing", failover.Preference{Block: 5}, "syncing"},
	} {
		h := &hosts{kinds: map[string]string{"fetching": "fetching", tt.other: tt.other}}
		n, err := failover.New(dial, network).DialBest(t.Context(), []string{"fetching", tt.other}, h, tt.preference)
		if err != nil || n.URL != tt.want {
			t.Errorf("%+v: got %+v, %v", tt, n, err)
		}
	}
}

func TestBackfilledBlockHasNoEvents(t *testing.T) {
	h := &hosts{kinds: map[string]string{"a": "backfilled", "b": "blocked"}}

	for needsEvents, want := range map[bool]string{false: "a", true: "b"} {
		preference := failover.Preference{Block: 5, NeedsEvents: needsEvents}
		n, err := failover.New(dial, network).DialBest(t.Context(), []string{"a", "b"}, h, preference)
		if err != nil || n.URL != want {
			t.Errorf("%+v: got %+v, %v, want %s", preference, n, err, want)
		}
	}
}
