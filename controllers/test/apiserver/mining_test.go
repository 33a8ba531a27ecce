package apiserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	plugin "github.com/posnet/posnet/internal/cli/cluster"
	"github.com/posnet/posnet/internal/control/mining"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// requestMining writes the annotation without the checks of the command.
func (r *testEnv) requestMining(network string, request mining.Request) {
	r.t.Helper()

	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationMine, request)
	if err := r.client.Patch(r.t.Context(), r.get(network), client.RawPatch(apitypes.MergePatchType, patch)); err != nil {
		r.t.Fatal(err)
	}
}

func (r *testEnv) awaitMiningFailure(network, text string) {
	r.t.Helper()
	r.await(network, "mining fails: "+text, func(n *v1alpha1.PosNetwork) bool {
		s := n.Status.Mining
		return s != nil && s.State == v1alpha1.MiningFailed && strings.Contains(s.Message, text)
	})
}

// awaitMining waits until a request runs above a height.
func (r *testEnv) awaitMining(network string, height int64) {
	r.t.Helper()
	r.await(network, "the nodes mine", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Mining != nil && n.Status.Mining.Height > height
	})
}

func TestMiningRequests(t *testing.T) {
	suitetest.FullOnly(t, "waits for timeouts in real time")
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+idleBuilder)
	r.awaitReady("alpha")
	id := r.get("alpha").Status.NetworkID

	for want, request := range map[string]mining.Request{
		"is invalid":        {NetworkID: id, Blocks: 1},
		"for another chain": {ID: "copied", NetworkID: strings.Repeat("1", len(id)), Blocks: 1},
		"from 1 to 100000":  {ID: "large", NetworkID: id, Blocks: message.MaxMiningBlocks + 1},
	} {
		r.requestMining("alpha", request)
		r.awaitMiningFailure("alpha", want)
	}

	r.setFaults("alpha", "delay 50ms") // saves processor time
	r.awaitFaults("alpha", "Active")
	r.requestMining("alpha", mining.Request{ID: "abandoned", NetworkID: id, Blocks: 1000})
	r.awaitMining("alpha", 0)

	// The next operator continues with the same target, until the request expires.
	r.stop()
	height := r.get("alpha").Status.Mining.Height
	r.startOperator()
	r.awaitMining("alpha", height)
	r.awaitMiningFailure("alpha", "not renewed")
	if s := r.get("alpha").Status.Mining; s.TargetHeight != 1000 {
		t.Errorf("the status is %+v", s)
	}
	r.awaitFaults("alpha", "Active")
}

func TestMiningWithPlugin(t *testing.T) {
	suitetest.FullOnly(t, "waits for timeouts in real time")
	suitetest.NeedProgram(t, "kubectl")
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+idleBuilder)
	r.awaitReady("alpha")

	kubeconfig := testkube.Shared().Kubeconfig(t)
	var wg sync.WaitGroup
	start := func(ctx context.Context, blocks string, result *string) {
		var out strings.Builder
		cmd := plugin.NewRoot("kubectl-posnet", "test")
		cmd.SetArgs([]string{"mine", blocks, "--kubeconfig", kubeconfig, "--namespace", r.namespace})
		cmd.SetOut(&out)

		wg.Go(func() {
			if err := cmd.ExecuteContext(ctx); err != nil {
				out.WriteString(err.Error())
			}
			*result = out.String()
		})
	}

	results := make([]string, 2)
	start(t.Context(), "10", &results[0])
	start(t.Context(), "10", &results[1])
	wg.Wait()
	slices.Sort(results)
	if !slices.Equal(results, []string{"mined 10 blocks, up to height 10\n", "mined 10 blocks, up to height 20\n"}) {
		t.Errorf("two concurrent commands printed %q", results)
	}

	// The command renews its request, and deletes it after an interrupt.
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	start(ctx, "100000", &results[0])
	r.await("alpha", "the request is renewed", func(n *v1alpha1.PosNetwork) bool {
		request, _ := mining.ParseRequest(n.Annotations[v1alpha1.AnnotationMine])
		return request.Renewals > 0
	})
	interrupt()
	wg.Wait()
	r.await("alpha", "the request is gone", func(n *v1alpha1.PosNetwork) bool { return n.Status.Mining == nil })

	r.setFaults("alpha", "stop alice bob")
	r.awaitFaults("alpha", "Active")
	start(t.Context(), "5", &results[0])
	if wg.Wait(); !strings.Contains(results[0], "the chain is halted") {
		t.Errorf("without a quorum, the command printed %q", results[0])
	}
}
