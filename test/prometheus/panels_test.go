package prometheus_test

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/prometheus/common/model"

	"github.com/posnet/posnet/internal/testkits/await"
)

// bounds include both ends.
type bounds struct{ min, max float64 }

func exactly(value float64) bounds { return bounds{value, value} }
func atLeast(value float64) bounds { return bounds{value, math.Inf(1)} }

// rows has all series of a query, by their legend.
type rows map[string]bounds

// single is the legend of a series without labels.
const single = "value"

func eachValidator(b bounds) rows { return rows{"alice": b, "bob": b, "carol": b, "dave": b} }

const (
	lagPanel    = "network.json, Which validator is behind?, A"
	heightPanel = "network.json, Height, A"
	statePanel  = "networks.json, Networks, worst first, state"
	jailPanel   = "network.json, Which validator is jailed or banned?, A"

	// latencyPanel has a series for each operation that the operator happens to call.
	latencyPanel = "network.json, How long do clients wait for a response?, A"
)

// noLag allows for a block that is committed during a poll.
var noLag = bounds{0, 1}

// someProcessorTime has no upper end, because each node reports the time of this whole process.
var someProcessorTime = atLeast(1e-6)

var healthyPanels = map[string]rows{
	heightPanel:                     {single: atLeast(10)},
	"network.json, Online stake, A": {single: exactly(1)},
	"network.json, Hibernated, A":   {single: exactly(0)},
	"network.json, Problems, A": {
		"Stalled": exactly(0), "Degraded": exactly(0), "QuorumLost": exactly(0), "Diverged": exactly(0), "StorageLow": exactly(0),
		"ValidatorJailed": exactly(0), "ValidatorBanned": exactly(0),
	},
	lagPanel: eachValidator(noLag),
	"network.json, Which validator is isolated?, A":                       eachValidator(exactly(3)),
	"network.json, How many records are committed, and how many wait?, A": {single: exactly(0)},
	"network.json, How many records are committed, and how many wait?, B": {single: exactly(0)},
	"network.json, Processor time, A":                                     eachValidator(someProcessorTime),
	"network.json, Memory, A":                                             eachValidator(atLeast(10 << 20)),
	"network.json, Own stake, A":                                          {"alice": exactly(30), "bob": exactly(27), "carol": exactly(23), "dave": exactly(20)},
	"network.json, Delegated stake, A":                                    eachValidator(exactly(0)),
	"network.json, Rewards, A":                                            eachValidator(exactly(0)),
	"network.json, Uptime, A":                                             eachValidator(bounds{0.5, 1}),
	"network.json, Slashed, A":                                            eachValidator(exactly(0)),
	jailPanel:                                                             eachValidator(exactly(0)),

	statePanel: {networkName: exactly(0), suspendedName: exactly(-1)},
	"networks.json, Networks, worst first, stake":                  {networkName: exactly(1)},
	"networks.json, Networks, worst first, offline":                {networkName: exactly(0)},
	"networks.json, Networks, worst first, height":                 {networkName: atLeast(10), suspendedName: exactly(0)},
	"networks.json, Online stake of the ten lowest networks, A":    {networkName: exactly(1)},
	"networks.json, Processor time of the ten busiest networks, A": {networkName: someProcessorTime},
}

var suspendedPanels = map[string]rows{
	"network.json, Hibernated, A": {single: exactly(1)},
	lagPanel:                      {},
}

var punishedPanels = map[string]rows{
	lagPanel:                   {"alice": noLag, "bob": noLag, "carol": atLeast(10), "dave": noLag},
	jailPanel:                  {"alice": exactly(0), "bob": exactly(0), "carol": exactly(1), "dave": exactly(2)},
	statePanel:                 {networkName: exactly(3), suspendedName: exactly(-1)},
	"network.json, Slashed, A": {"alice": exactly(0), "bob": exactly(0), "carol": bounds{0, 23}, "dave": bounds{1, 20}},
}

// haltedPanels lack alice and bob, who are the only validators with a vote by then.
var haltedPanels = map[string]rows{
	lagPanel:                        {"carol": atLeast(0), "dave": atLeast(0)},
	statePanel:                      {networkName: exactly(4), suspendedName: exactly(-1)},
	"network.json, Online stake, A": {single: exactly(0)},
}

func (e *testEnv) awaitHealthyPanels(s *server) {
	e.Helper()
	queries := dashboardQueries(e.T, e.namespace, networkName)

	// A query that compares different targets is right for a moment after some scrapes, but never for two whole intervals.
	// A chain that stands still would hide that.
	const window = "[6s:100ms]"
	worstLag := fmt.Sprintf("max_over_time((%s)%s)", queries[lagPanel], window)
	isGrowing := fmt.Sprintf("delta((%s)%s) >= 5", "max(posnet_chain_height)", window)
	e.awaitRows(s, lagPanel, worstLag+" and on () "+isGrowing, eachValidator(noLag))

	e.awaitRows(s, latencyPanel, "max("+queries[latencyPanel]+" >= 0)", rows{single: {1e-6, 10}})
	e.awaitPanels(s, networkName, healthyPanels)

	for panel := range queries {
		isChecked := healthyPanels[panel] != nil || panel == latencyPanel
		if !isChecked && !strings.Contains(panel, ", variable ") {
			e.Errorf("%s has no expected values: add it to healthyPanels", panel)
		}
	}
}

func (e *testEnv) awaitPanels(s *server, network string, panels map[string]rows) {
	e.Helper()
	queries := dashboardQueries(e.T, e.namespace, network)

	for _, panel := range slices.Sorted(maps.Keys(panels)) {
		query, exists := queries[panel]
		if !exists {
			e.Fatalf("no dashboard has the query %q", panel)
		}
		e.awaitRows(s, panel, query, panels[panel])
	}
}

func (e *testEnv) awaitRows(s *server, panel, query string, want rows) {
	e.Helper()
	await.NoError(e, panel, func() error {
		got, err := s.query(e.Context(), query)
		if err == nil && !want.matches(got) {
			err = fmt.Errorf("got\n%v\nwant %v", got, want)
		}
		return err
	})
}

func (r rows) matches(samples model.Vector) bool {
	for _, sample := range samples {
		labels := sample.Metric
		legend := cmp.Or(labels["validator"], labels["name"], labels["condition"], labels["network"], single)

		b, isExpected := r[string(legend)]
		isWithin := b.min <= float64(sample.Value) && float64(sample.Value) <= b.max
		if !isExpected || !isWithin {
			return false
		}
	}
	return len(samples) == len(r)
}
