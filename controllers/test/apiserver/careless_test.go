package apiserver

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var carelessWait = flag.Duration("wait", await.Timeout, "time that TestCarelessUser waits for what must happen")

const (
	actionsPerSeed = 10
	// The user acts again when nothing has happened for restTime, or after maxRestWait. No check relies on either.
	restTime, maxRestWait = 700 * time.Millisecond, 10 * time.Second
	// carelessNetwork is the name of the user's network.
	carelessNetwork = "net"
)

// TestCarelessUser does to the objects of a network what people and other controllers do, and then follows the advice
// of the status. A seed determines the manifest and the choices, but neither the keys nor the timing.
//
// The model in convergetest has no garbage collector and no foreign objects, so this test runs Kubernetes' own
// controllers. In ten actions, the user deletes, copies, relabels or restores objects, restarts and scales
// StatefulSets, and rejects writes. The operator must not write to a copy, must not end a pod whose claim is deleted,
// and must report only what is true. After the repairs, the network must commit a transfer.
//
// Between these actions, the user sometimes requests, interrupts or repeats a reset. Only a chain that was named may end.
//
// Advice of a new kind needs a remedy in careless_repair_test.go.
func TestCarelessUser(t *testing.T) {
	t.Parallel()
	for _, seed := range suitetest.SeedsFrom(t, 1, 4, 4) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			t.Parallel()
			newCarelessUser(t, seed).play(seed)
		})
	}
}

// carelessUser has one network in a namespace of its own.
type carelessUser struct {
	*testEnv
	random   *rand.Rand
	manifest carelessManifest
	faults   faults
	kinds    []schema.GroupVersionKind // of the objects of a network
	backup   map[string]*object        // the last intact version of each object, by kind and name
	secrets  map[string]*object        // those of all networks so far, by their public key
	history  []string                  // the actions

	chainID     string                // in the last status
	height      int64                 // the highest that the status has reported for the chain
	chainClaims map[apitypes.UID]bool // the claims at that height

	writes atomic.Int64 // of the operator

	// mu guards what the check of the operator's writes uses. While the user holds it, the operator writes nothing.
	mu         sync.Mutex
	rejected   string          // the resource that a policy keeps the operator from writing; empty: none
	isPristine bool            // the user has damaged nothing since the network was created
	hasSet     map[string]bool // the operator has written the StatefulSet with this name since then

	limit       writeLimit
	namedChains []string // the ids whose reset the user has requested
}

// carelessManifest has the settings that a seed chooses or edits.
type carelessManifest struct {
	founders                       int
	resetID                        string
	whenDeleted, logLevel          string
	hasEve, hasStaking, isBusy     bool
	isHibernated, allowsQuorumLoss bool
}

// String returns the spec. The founders are a quorum without eve, so that they can begin the chain again.
func (m carelessManifest) String() string {
	validators := []string{
		"{name: alice, stake: 30000}", "{name: bob, stake: 27000}", "{name: carol, stake: 23000}", "{name: dave, stake: 20000}",
	}[:m.founders]
	if m.hasEve {
		validators = append(validators, "{name: eve, stake: 1000}")
	}

	spec := fmt.Sprintf("  validators: [%s]\n  storage: {whenDeleted: %s}\n  logLevel: %s\n  hibernate: %t\n"+
		"  disruption: {allowQuorumLoss: %t}\n  ledger: {devAccounts: {}}\n",
		strings.Join(validators, ", "), m.whenDeleted, m.logLevel, m.isHibernated, m.allowsQuorumLoss)
	if m.hasStaking {
		spec += "  staking: {epochBlocks: 2, unbondingBlocks: 20, downtime: {minSignedPercent: 0}}\n"
	}
	if m.resetID != "" {
		spec += fmt.Sprintf("  reset: {networkId: %q}\n", m.resetID)
	}
	if m.isBusy {
		return spec + activeBuilder
	}
	return spec + strings.Replace(quietBuilder, "height <= 1 || ", "", 1)
}

func newCarelessUser(t *testing.T, seed uint64) *carelessUser {
	u := &carelessUser{
		testEnv: newTestEnv(t), random: rand.New(rand.NewPCG(seed, 0)),
		backup: map[string]*object{}, secrets: map[string]*object{}, isPristine: true, hasSet: map[string]bool{},
	}
	u.manifest = carelessManifest{
		founders: 1 + u.random.IntN(4), whenDeleted: pick(u, "Retain", "Delete"), logLevel: "info",
		hasStaking: u.oneIn(3), isBusy: u.oneIn(2), allowsQuorumLoss: u.oneIn(2),
	}
	u.manifest.hasEve = u.manifest.founders < 4 && u.oneIn(2)
	u.requests.setFailure(u.admit)

	u.note("apply\n%s", u.manifest)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the actions of seed %d:\n%s", seed, strings.Join(u.history, "\n"))
		}
	})

	return u
}

func (u *carelessUser) play(seed uint64) {
	u.apply(carelessNetwork, u.manifest.String())
	u.repair()
	u.kinds = testkube.Shared().KindsInUse(u.t, u.namespace, map[string]string{v1alpha1.LabelNetwork: carelessNetwork})

	for step := range uint64(actionsPerSeed) {
		// With a generator for each step, an action that depends on the timing hardly changes the later ones.
		u.random = rand.New(rand.NewPCG(seed, step+1))
		u.act(carelessActions)
		if u.oneIn(4) {
			u.act(resetActions)
		}
	}

	u.note("repair")
	u.repair()
	u.checkStatus()
	u.checkTransfer()
}

func (u *carelessUser) act(actions []func(*carelessUser)) {
	u.saveObjects()
	pick(u, actions...)(u)

	if !u.oneIn(5) { // else the next action overtakes the operator
		u.rest()
		u.checkStatus()
	}
}

func pick[T any](u *carelessUser, choices ...T) T { return choices[u.random.IntN(len(choices))] }

func (u *carelessUser) oneIn(n int) bool { return u.random.IntN(n) == 0 }

func (u *carelessUser) note(format string, args ...any) {
	u.history = append(u.history, fmt.Sprintf(format, args...))
}

// admit sees each request of the operator before the API server does, and returns the status of a rejection.
func (u *carelessUser) admit(q *http.Request) int {
	if q.Method == http.MethodGet || strings.HasSuffix(q.URL.Path, "/status") || strings.Contains(q.URL.Path, "/events") {
		return 0
	}

	u.mu.Lock()
	defer u.mu.Unlock()

	name := path.Base(q.URL.Path)
	if strings.Contains(name, copySuffix) {
		u.t.Errorf("the operator writes a copy: %s %s", q.Method, q.URL.Path)
	}
	if q.Method == http.MethodPatch && strings.Contains(q.URL.Path, "/statefulsets/") {
		u.checkFirstStart(name)
	}
	u.checkDeletion(q)
	if u.rejected != "" && strings.Contains(q.URL.Path, "/"+u.rejected) {
		return http.StatusForbidden
	}
	if !u.limit.take() {
		return http.StatusServiceUnavailable
	}

	u.writes.Add(1)
	return 0
}

// eventually waits for a condition. Meanwhile, the clock of the operator follows that of the nodes.
func (u *carelessUser) eventually(what string, condition func() error) {
	u.t.Helper()
	await.NoErrorWithin(u.t, *carelessWait, what, func() error {
		u.clock.Step(max(0, time.Since(u.clock.Now())))
		return condition()
	})
}

// rest gives the operator and the controllers time to react.
func (u *carelessUser) rest() {
	start := time.Now()
	last, since := "", start

	u.eventually("the network rests", func() error {
		state := fmt.Sprint(u.writes.Load())
		for _, pod := range u.allPods() {
			state += " " + pod.ResourceVersion
		}
		if state != last {
			last, since = state, time.Now()
		}

		if time.Since(since) < restTime && time.Since(start) < maxRestWait {
			return fmt.Errorf("it changes: %s", state)
		}
		return nil
	})
}

// objects returns what exists now, also without labels, except for copies.
func (u *carelessUser) objects() (objects []*object) {
	for _, o := range testkube.Shared().Objects(u.t, u.kinds, client.InNamespace(u.namespace)) {
		if !strings.Contains(o.GetName(), copySuffix) {
			objects = append(objects, o)
		}
	}
	return objects
}

// saveObjects returns the objects, and backs up those that the user has not damaged.
func (u *carelessUser) saveObjects() []*object {
	objects := u.objects()
	for _, o := range objects {
		if o.GetAnnotations()[annotationDamaged] != "" {
			continue
		}

		u.backup[describe(o)] = o
		u.saveKey(o)
	}
	return objects
}

// saveKey backs up an intact Secret. It skips that of a prepared chain, which has the same public key as its authority.
func (u *carelessUser) saveKey(o *object) {
	isKey := o.GetKind() == "Secret" && o.GetName() != lifecycle.NextChainName(carelessNetwork)
	if isKey && o.GetAnnotations()[annotationDamaged] == "" {
		u.secrets[o.GetAnnotations()[v1alpha1.AnnotationKey]] = o
	}
}
