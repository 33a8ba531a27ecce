package testrun_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/testrun"
)

func TestStartGivesUpOnAStarvedLoad(t *testing.T) {
	const outgrown = "pool.size >= 1 && pool.size < 10"
	const early, late = time.Minute, 5 * time.Minute

	for name, tt := range map[string]struct {
		rule       string
		poolSize   int
		readyAfter time.Duration
		want       time.Duration
	}{
		"the pool has outgrown the rule": {outgrown, 50, 0, early},
		"the network was ready late":     {outgrown, 50, 2 * time.Minute, 2*time.Minute + early},
		"no mint has arrived":            {outgrown, 0, 0, late},
		"more records help":              {"pool.size >= 10000", 50, 0, late},
		"some more records help":         {"pool.size >= 4000 && pool.size < 5000", 50, 0, late},
		"more bytes help":                {"pool.bytes >= 1000000", 50, 0, late},
		"time helps":                     {"pool.age >= duration('270s')", 50, 0, late},
		"an earlier pause may count":     {"idle >= duration('1h')", 50, 0, late},
		"someone may mine":               {"manual", 50, 0, late},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a}]")
			p.change = func(n *network, o *testrun.Observation) {
				halted(tt.rule)(n, o)
				o.Load = nil
				for _, node := range o.Nodes {
					node.Status.PoolSize = tt.poolSize
				}
			}

			p.poll(pollInterval)
			p.Status.Conditions[0].LastTransitionTime = metav1.NewTime(p.now.Add(tt.readyAfter))

			p.wantChangeAfter(p.now.Add(tt.want), "Waiting: the test's own load", "Error: the test's own load has not started")
		})
	}
}
