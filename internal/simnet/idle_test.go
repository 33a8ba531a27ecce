package simnet

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/types"
)

func TestIdleNetworkIsPolledLessButItsBlocksAreSeenPromptly(t *testing.T) {
	t.Parallel()

	n, err := manifest.Read("net", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net},
  spec: {validators: [{name: alice, stake: 1}], builder: {when: "idle >= duration('10s')"}}}`))
	if err != nil {
		t.Fatal(err)
	}

	const length = 2 * time.Minute
	steps := []v1alpha1.TestStep{{Name: "idle", For: metav1.Duration{Duration: length}}}
	o := Options{Network: n, Test: &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Steps: steps}}}

	simulated, err := newNetwork(o)
	test, errs := nettest.New(o.Test)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	var polls, blocks int
	var unseen []time.Duration
	simulated.OnCommit(func(*types.Block) { unseen = append(unseen, simulated.Now()) })
	o.OnUpdate = func(*v1alpha1.PosTestStatus) {
		for _, committed := range unseen {
			blocks++
			if delay := simulated.Now() - committed; delay > maxPollInterval {
				t.Errorf("a block was observed after %v", delay)
			}
		}
		unseen = nil
		polls++
	}

	if err := simulated.run(t.Context(), o, test.Update); err != nil || blocks < 10 || polls > 2*int(length.Seconds()) {
		t.Errorf("got %d blocks and %d polls, and the error %v", blocks, polls, err)
	}
}
