package lifecycle

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

func (f *fixture) createdFor(secret, uid string) {
	f.object(secret).SetAnnotations(map[string]string{v1alpha1.AnnotationCreatedFor: uid})
}

func TestAuthorityShowsBlocks(t *testing.T) {
	const secret = "alpha-authority"
	for name, tt := range map[string]struct {
		change func(*fixture)
		want   bool
	}{
		"new": {unchanged, false},
		"new, without an owner": {func(f *fixture) {
			f.orphan(secret)
			f.createdFor(secret, "current")
		}, false},
		"a height in the status": {func(f *fixture) { f.Network.Status.Height = 1 }, true},
		"marked as started": {func(f *fixture) {
			f.object(secret).SetAnnotations(map[string]string{v1alpha1.AnnotationStarted: "true"})
		}, true},
		"adopted from another":     {func(f *fixture) { f.createdFor(secret, "earlier") }, true},
		"retained by old releases": {func(f *fixture) { f.orphan(secret) }, true},
	} {
		f := newFixture()
		tt.change(f)
		if got := AuthorityShowsBlocks(f.Network, f.object(secret).(*corev1.Secret)); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestChainIsEmpty(t *testing.T) {
	bind := func(f *fixture) {
		for _, claim := range f.Claims {
			claim.Status.Phase = corev1.ClaimBound
		}
	}
	exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
	withC := func(status corev1.ContainerStatus) func(*fixture) {
		return func(f *fixture) {
			f.run("a", "b")
			status.Name = "node"
			sidecar := corev1.ContainerStatus{Name: "mesh", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
			f.Pods["c"].Status.ContainerStatuses = []corev1.ContainerStatus{sidecar, status}
		}
	}

	for name, tt := range map[string]struct {
		first, then func(*fixture) // each precedes an observation
		want        bool
	}{
		"no pod has run":             {unchanged, unchanged, true},
		"two thirds have run":        {unchanged, withC(corev1.ContainerStatus{}), true},
		"a quorum runs":              {unchanged, func(f *fixture) { f.run("a", "b", "c") }, false},
		"the last one has exited":    {unchanged, withC(corev1.ContainerStatus{State: exited}), false},
		"the last one is in backoff": {unchanged, withC(corev1.ContainerStatus{LastTerminationState: exited}), false},
		"a quorum has run in turns": {func(f *fixture) { f.run("a", "b") }, func(f *fixture) {
			f.run("c")
			delete(f.Pods, "a")
		}, false},
		"a new genesis follows": {func(f *fixture) { f.run("a", "b", "c") }, func(f *fixture) {
			clear(f.Pods)
			f.genesis.Nonce[0]++
		}, true},
		"volumes existed before":  {bind, unchanged, false},
		"volumes are bound later": {unchanged, bind, true},
		"keys are restored":       {unchanged, func(f *fixture) { f.createdFor("alpha-b-keys", "earlier") }, false},

		"only volumes remain": {unchanged, func(f *fixture) {
			f.genesis = nil
			f.remove("alpha-genesis")
		}, false},
		"the genesis is unreadable": {unchanged, func(f *fixture) {
			f.genesis = nil
			f.remove("data-")
		}, false},
		"the genesis is not made yet": {func(f *fixture) {
			f.genesis = nil
			f.remove("data-", "alpha-genesis")
			f.run("a")
		}, unchanged, true},
	} {
		f := newFixture()
		var h ChainHistory
		for _, change := range []func(*fixture){tt.first, tt.then} {
			change(f)
			h.Observe(f.Cluster, f.genesis, false)
		}
		if h.isEmpty != tt.want {
			t.Errorf("%s: got %t", name, h.isEmpty)
		}

		if h.Observe(f.Cluster, f.genesis, true); h.isEmpty {
			t.Errorf("%s: a chain with blocks is empty", name)
		}
	}
}

func TestNeedsNewGenesis(t *testing.T) {
	type input struct {
		*fixture
		history    ChainHistory
		specErrors field.ErrorList
	}
	const noReason = "no validator is removed"

	for name, tt := range map[string]struct {
		change func(*input)
		want   bool
	}{
		"no pod has run":    {func(*input) {}, true},
		"there are no pods": {func(in *input) { clear(in.Pods) }, true},
		"two thirds respond": {func(in *input) {
			in.run("a", "b")
			in.respond("a")
			in.respond("b")
		}, true},
		"a quorum responds": {func(in *input) {
			in.respond("a")
			in.respond("b")
			in.respond("c")
		}, false},
		"another node responds": {func(in *input) {
			in.run("a")
			in.respond("a").Name = "b"
		}, false},
		"an earlier pod responded": {func(in *input) {
			in.run("a")
			in.respond("a").Pod = "earlier"
		}, false},
		"a node is silent": {func(in *input) {
			in.run("a")
			in.respond("a").Status = nil
		}, false},
		noReason:                {func(in *input) { in.genesis.Validators = in.genesis.Validators[:2] }, false},
		"there may be a block":  {func(in *input) { in.history = ChainHistory{} }, false},
		"there is no genesis":   {func(in *input) { in.genesis = nil }, false},
		"the network is paused": {func(in *input) { in.Network.Spec.Paused = true }, false},
		"the spec is invalid":   {func(in *input) { in.specErrors = field.ErrorList{{}} }, false},
	} {
		// The next operator finds the annotation, but pods may have run meanwhile. So it replaces only the reason.
		for _, isGivenUp := range []bool{false, true} {
			in := input{fixture: newFixture()}
			in.history.Observe(in.Cluster, in.genesis, false)
			in.Network.Spec.Validators = in.Network.Spec.Validators[:2]
			if isGivenUp {
				in.object("alpha-authority").SetAnnotations(map[string]string{v1alpha1.AnnotationGivenUp: "true"})
			}

			tt.change(&in)
			want := tt.want || (isGivenUp && name == noReason)
			if got := in.history.NeedsNewGenesis(in.Cluster, in.genesis, in.specErrors, in.poll); got != want {
				t.Errorf("%s, given up %t: got %t", name, isGivenUp, got)
			}
		}
	}
}

func TestEmptyChainObjects(t *testing.T) {
	for name, tt := range map[string]struct {
		removed []string
		hasPods bool
		want    string
		isLast  bool
	}{
		"first":                    {nil, true, "alpha-c alpha-c-keys alpha-genesis data-alpha-c-0", false},
		"a claim remains":          {[]string{"alpha-c", "alpha-genesis"}, false, "data-alpha-c-0", false},
		"a pod remains":            {[]string{"alpha-c", "alpha-genesis", "data-"}, true, "", false},
		"only the genesis is left": {[]string{"alpha-c", "alpha-genesis", "data-"}, false, "alpha-authority", true},
		"done":                     {[]string{"alpha-", "data-"}, false, "", false},
	} {
		f := newFixture()
		f.remove(append(tt.removed, "alpha-a-", "alpha-b", "data-alpha-a", "data-alpha-b")...)
		f.Objects = slices.DeleteFunc(f.Objects, func(o resources.Object) bool { return o.GetName() == "alpha-a" })
		add(f, &corev1.Service{}, "alpha-api", "")
		if !tt.hasPods {
			clear(f.Pods)
		}

		objects, isLast := f.EmptyChainObjects()
		wantNames(t, name, objects, tt.want)
		if isLast != tt.isLast {
			t.Errorf("%s: isLast is %t", name, isLast)
		}
	}
}

func TestAfterDeletion(t *testing.T) {
	type outcome struct {
		keepsData, isDone bool
		deleted           int
	}
	kept := outcome{keepsData: true, isDone: true}

	for name, tt := range map[string]struct {
		change func(*fixture)
		want   outcome
	}{
		"StatefulSets remain": {unchanged, outcome{}},
		"they are gone":       {(*fixture).removeStatefulSets, outcome{deleted: 8}},
		"there was no poll": {func(f *fixture) {
			f.removeStatefulSets()
			f.poll = nil
		}, outcome{deleted: 8}},
		"a claim is terminating": {func(f *fixture) {
			f.remove("alpha-", "data-alpha-b", "data-alpha-c")
			f.terminate("data-alpha-a-0")
		}, outcome{isDone: true}},
		"a Secret is terminating": {func(f *fixture) {
			f.removeStatefulSets()
			f.terminate("alpha-a-keys")
		}, outcome{deleted: 8}},
		"nodes have no block": {func(f *fixture) {
			f.respond("a")
			f.respond("b").Status = nil
		}, outcome{}},
		"a node has a block":        {func(f *fixture) { f.respond("a").Status.Height = 1 }, kept},
		"a quorum has just started": {func(f *fixture) { f.run("a", "b", "c") }, kept},
		"a StatefulSet is orphaned": {func(f *fixture) { f.orphan("alpha-b") }, kept},
		"keys are restored":         {func(f *fixture) { f.createdFor("alpha-b-keys", "earlier") }, kept},
	} {
		f := newFixture()
		var h ChainHistory
		h.Observe(f.Cluster, f.genesis, false)

		tt.change(f)
		c := h.AfterDeletion(f.Cluster, f.poll)
		if got := (outcome{c.KeepsData, c.IsDone, len(c.Delete)}); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
		if again := h.AfterDeletion(newFixture().Cluster, nil); again.KeepsData != c.KeepsData {
			t.Errorf("%s: the next step is %+v", name, again)
		}
	}

	if c := new(ChainHistory).AfterDeletion(newFixture().Cluster, nil); !c.KeepsData {
		t.Errorf("without an observation: got %+v", c)
	}
}
