package testdriver

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/devnet/watch"
)

// invalidProposal matches the warning of a node about a proposal that breaks a rule of the chain, with the reason
// and the short key of the proposer. Reasons without a height, such as the time, can also apply to a correct node.
var invalidProposal = regexp.MustCompile(`^proposed block is invalid error=(height \d+: .*) height=\d+ peer=(\w+) `)

// programCheck finds the mistakes of the user's programs that a network tolerates, so that no other check fails.
type programCheck struct {
	programs  map[string]string // see devnet.Options
	responded map[string]string // the short keys of the nodes that have responded, by name
	isMuted   bool              // at some time, all stock nodes logged only errors

	mu         sync.Mutex
	rejections map[string]string // the first one by a stock node, by the short key of the proposer
}

func newProgramCheck(programs map[string]string) *programCheck {
	return &programCheck{programs: programs, responded: map[string]string{}, rejections: map[string]string{}}
}

// observeWarning may be called concurrently. It reads logs, because the status of a node has no rejections.
func (c *programCheck) observeWarning(w logs.Warning) {
	match := invalidProposal.FindStringSubmatch(w.Text)
	if match == nil || c.programs[w.Node] != "" {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if proposer := match[2]; c.rejections[proposer] == "" {
		c.rejections[proposer] = w.Node + " rejects: " + match[1]
	}
}

func (c *programCheck) observeNodes(s *watch.Snapshot) {
	levels := c.stockLevels(&s.Manifest.Spec)
	c.isMuted = c.isMuted || len(levels) == 1 && levels["error"]

	for _, n := range s.Polled.Nodes {
		if n.Status != nil {
			c.responded[n.Name] = n.Key.Short()
		}
	}
}

// stockLevels returns the log levels of the nodes that run no program of the user.
func (c *programCheck) stockLevels(spec *v1alpha1.PosNetworkSpec) map[string]bool {
	levels := map[string]bool{}
	for _, v := range spec.Validators {
		replicas := topology.ValidatorNames(&v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{v}})
		if slices.ContainsFunc(replicas, func(name string) bool { return c.programs[name] == "" }) {
			levels[cmp.Or(v.LogLevel, spec.LogLevel)] = true
		}
	}

	return levels
}

// finish adds a check for each program to a finished test.
func (c *programCheck) finish(status *v1alpha1.PosTestStatus) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(c.programs)) {
		path := c.programs[name]
		check := v1alpha1.TestCheck{Name: "program", Description: name + " runs, and proposes only valid blocks"}

		switch key, hasResponded := c.responded[name]; {
		case c.rejections[key] != "":
			check.Result = v1alpha1.CheckViolated
			check.Evidence = fmt.Sprintf("%s (program %s) has proposed a block that %s", name, path, c.rejections[key])
		case !hasResponded:
			check.Result = v1alpha1.CheckUnknown
			check.Evidence = fmt.Sprintf("%s has never responded, so %s was not tested", name, path)
		case c.isMuted:
			check.Result = v1alpha1.CheckUnknown
			check.Evidence = "no stock node would report an invalid proposal of " + name + ": set logLevel to warn or lower"
		default:
			check.Result = v1alpha1.CheckHeld
			check.Evidence = fmt.Sprintf("%s has run %s, and no stock node has rejected its proposals", name, path)
		}

		testrun.AddCheck(status, time.Now(), check)
	}
}
