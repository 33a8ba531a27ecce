package transfers

import (
	"slices"
	"testing"
	"time"
)

// respondToEach gives one result to each of the next requests. It returns the time before each in milliseconds.
func (c *chain) respondToEach(t *testing.T, results ...Result) (pauses []int64) {
	t.Helper()

	for _, result := range results {
		r, waited := c.await(t)
		pauses = append(pauses, waited.Milliseconds())
		c.respond(r, result)
	}
	return pauses
}

func times(count int, r Result) []Result { return slices.Repeat([]Result{r}, count) }

func TestBackoffDoublesUntilARequestIsAccepted(t *testing.T) {
	c := newFundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens})

	// The second transfer is due by the time at which the first one is accepted.
	got := c.respondToEach(t, append(times(7, Overloaded), Accepted, Overloaded, Accepted)...)
	if want := []int64{0, 25, 50, 100, 200, 400, 500, 500, 0, 25}; !slices.Equal(got, want) {
		t.Errorf("the pauses are %v, want %v", got, want)
	}
}

func TestSenderTriesAllNodesBeforeItBacksOff(t *testing.T) {
	c := newFundedChain(Options{Rate: 1, Nodes: 3, FaucetMax: tokens})
	c.GrowNodes(2) // never lowers the number

	got := c.respondToEach(t, times(7, Unreachable)...)
	if want := []int64{0, 25, 25, 100, 25, 25, 500}; !slices.Equal(got, want) {
		t.Errorf("the pauses are %v, want %v", got, want)
	}
}

func TestLoadIsUnreachableIfNoNodeResponds(t *testing.T) {
	for name, tt := range map[string]struct {
		results []Result
		want    string
	}{
		"two of three nodes":          {times(2, Unreachable), ""},
		"all three nodes":             {times(3, Unreachable), "refused"},
		"a rejection is a response":   {append(times(3, Unreachable), Overloaded), ""},
		"a response resets the count": {[]Result{Unreachable, Overloaded, Unreachable, Unreachable}, ""},
	} {
		c := newFundedChain(Options{Rate: 1, Nodes: 3, FaucetMax: tokens})
		c.respondToEach(t, tt.results...)

		if got := c.observe(t, false).Unreachable; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestEightInvalidRequestsInARowFailTheLoad(t *testing.T) {
	for name, tt := range map[string]struct {
		results []Result
		want    string
	}{
		"seven":                  {times(7, Invalid), ""},
		"eight":                  {times(8, Invalid), "the nodes reject a transfer: refused"},
		"eight with a success":   {append(times(7, Invalid), Accepted, Invalid), ""},
		"eight for other causes": {append(times(8, Overloaded), times(8, Unreachable)...), ""},
	} {
		c := newFundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens})
		c.respondToEach(t, tt.results...)

		if got := c.observe(t, false).Error; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestRetriesComeFirstAndInSmallerRequests(t *testing.T) {
	c := newFundedChain(Options{Rate: 250, Nodes: 1, FaucetMax: tokens})
	rejected := c.after(time.Second)
	c.respond(rejected, Overloaded)

	for want := range slices.Chunk(rejected.Records, 200) {
		r, _ := c.await(t)
		if !slices.Equal(r.Records, want) {
			t.Errorf("got %d records, want the next %d of the rejected ones", len(r.Records), len(want))
		}
		c.respond(r, Accepted)
	}
}
