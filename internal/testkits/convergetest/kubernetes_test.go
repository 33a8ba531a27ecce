package convergetest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var waitLimit = flag.Duration("wait", await.Timeout, "time after which a difference from Kubernetes is final")

const (
	comparedMembers = 3
	comparedSteps   = 80
)

func TestMain(m *testing.M) { os.Exit(kubetest.Main(m)) }

// TestModelAgreesWithKubernetes plays random steps to the model and to the real controllers. After each, both must have
// the same pods and revisions, and admit the same evictions.
func TestModelAgreesWithKubernetes(t *testing.T) {
	suitetest.FullOnly(t, "Kubernetes' controllers")

	for _, seed := range suitetest.SeedsFrom(t, 0, 4, 4) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			t.Parallel()
			c := newComparison(t, seed)

			for range comparedSteps {
				steps[c.rng.IntN(len(steps))](c, c.rng.IntN(comparedMembers))
				c.compare()
			}
		})
	}
}

// comparison has the same objects in the model and in a namespace.
type comparison struct {
	t       *testing.T
	rng     *rand.Rand
	model   cluster
	budgets []*policyv1.PodDisruptionBudget
	real    *realCluster
	trace   []string
}

// steps has those of the kubelet several times, so that many pods are ready.
var steps = []func(c *comparison, member int){
	(*comparison).changeTemplate, (*comparison).changeTemplate, (*comparison).changePartition, (*comparison).scale,
	(*comparison).deletePod, (*comparison).evict, (*comparison).loseReadiness, (*comparison).changeBudgets,
	(*comparison).advancePod, (*comparison).advancePod, (*comparison).advancePod, (*comparison).advancePod,
	(*comparison).advancePod, (*comparison).advancePod, (*comparison).advancePod, (*comparison).advancePod,
}

func newComparison(t *testing.T, seed uint64) *comparison {
	c := &comparison{t: t, rng: rand.New(rand.NewPCG(seed, 0)), real: newRealCluster(t)}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(strings.Join(c.trace, "\n"))
		}
	})

	first := revision{settings: settings{image: "first"}}
	for i := range comparedMembers {
		c.model.members[i].set = statefulSet{template: first, current: first, isScaledUp: true}
		c.applySet(i)
	}
	c.changeBudgets(0)
	c.compare()

	return c
}

func (c *comparison) log(step string, i int, details ...any) {
	c.trace = append(c.trace, strings.TrimSpace(fmt.Sprintln(append([]any{step, nodeNames[i]}, details...)...)))
}

func (c *comparison) applySet(i int) {
	set := c.model.members[i].set
	c.log("apply", i, set.template.image, "held", set.isHeld, "scaled up", set.isScaledUp)
	c.real.applySet(i, set)
}

// changeTemplate has few images, so that it often returns to an earlier revision.
func (c *comparison) changeTemplate(i int) {
	set := &c.model.members[i].set
	set.template.image = []string{"first", "second", "third"}[c.rng.IntN(3)]
	set.isHeld = c.rng.IntN(2) == 0
	c.applySet(i)
}

func (c *comparison) changePartition(i int) {
	c.model.members[i].set.isHeld = !c.model.members[i].set.isHeld
	c.applySet(i)
}

func (c *comparison) scale(i int) {
	set := &c.model.members[i].set
	set.isScaledUp = !set.isScaledUp
	c.applySet(i)
}

func (c *comparison) deletePod(i int) {
	if p := &c.model.members[i].pod; p.exists() {
		c.log("delete", i)
		p.terminate(1)
		c.real.deletePod(i)
	}
}

func (c *comparison) evict(i int) {
	if p := &c.model.members[i].pod; p.exists() && p.endAt == 0 && c.model.admitsEviction(c.budgets, i) {
		c.log("evict", i)
		p.terminate(1)
		if !c.real.evict(i, false) {
			c.t.Fatal("the eviction is refused")
		}
	}
}

// advancePod starts a pod, makes it ready, or ends one that is being deleted.
func (c *comparison) advancePod(i int) {
	switch p := &c.model.members[i].pod; {
	case p.endAt != 0:
		c.log("end", i)
		*p = pod{}
		c.real.endPod(i)
	case p.exists() && !p.isReady:
		p.isReady = p.isRunning || c.rng.IntN(2) == 0
		p.isRunning = true
		c.log("run", i, "ready", p.isReady)
		c.real.setPodStatus(i, *p)
	}
}

func (c *comparison) loseReadiness(i int) {
	if p := &c.model.members[i].pod; p.isReady {
		c.log("unready", i)
		p.isReady = false
		c.real.setPodStatus(i, *p)
	}
}

func (c *comparison) changeBudgets(int) {
	b := converge.Budget{IsClosed: c.rng.IntN(5) == 0, CoversFullNodes: c.rng.IntN(3) == 0, HoldsUnready: c.rng.IntN(2) == 0}
	for _, name := range nodeNames[:comparedMembers] {
		switch c.rng.IntN(6) {
		case 0:
			b.Critical = append(b.Critical, name)
		case 1:
			b.FullNodes = append(b.FullNodes, name)
		case 2:
			b.Drained = append(b.Drained, name)
		default:
			b.NonCritical++
		}
	}
	if b.CoversFullNodes {
		b.NonCritical += len(b.FullNodes)
	}
	b.MaxUnavailable = c.rng.IntN(b.NonCritical + 1)

	allowsCritical := c.rng.IntN(2) == 0
	c.trace = append(c.trace, fmt.Sprintf("budgets %+v, critical ones %t", b, allowsCritical))
	c.budgets = c.real.applyBudgets(b, allowsCritical)
}

// compare lets both controllers finish their work.
func (c *comparison) compare() {
	c.t.Helper()

	var want []memberState
	for i := range comparedMembers {
		m := &c.model.members[i]
		if m.syncSet() != "" && m.pod.exists() {
			m.pod.terminate(1)
		}
		if m.lacksPod() {
			m.pod = pod{uid: 1, revision: m.set.podRevision()}
		}

		want = append(want, memberState{
			Current: m.set.current.image, Pod: m.pod.revision.image, IsTerminating: m.pod.endAt != 0, IsReady: m.pod.isReady,
		})
	}
	await.NoErrorWithin(c.t, *waitLimit, "Kubernetes agrees with the model", func() error { return c.real.compare(want) })

	for i, m := range c.model.members[:comparedMembers] {
		if !m.pod.exists() || m.pod.endAt != 0 {
			continue
		}
		if got, want := c.real.evict(i, true), c.model.admitsEviction(c.budgets, i); got != want {
			c.t.Fatalf("the eviction of %s is admitted: %t, but in the model: %t", nodeNames[i], got, want)
		}
	}
}
