//go:build e2e

package e2e

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
)

const (
	// sampleInterval is much shorter than the start of a pod.
	sampleInterval = 250 * time.Millisecond
	// readinessTimeout is the timeout of a readiness request. A timeout only means that the host is
	// busy: requests to a pod that is starting, stopping or deleted fail at once.
	readinessTimeout = 5 * time.Second
	// minSamples is the minimum number of samples for a meaningful result.
	minSamples = 5
)

// sampler continuously polls the readiness of all nodes of a network.
type sampler struct {
	cancel context.CancelFunc
	done   chan struct{}

	totalStake, minOnlineStake uint64 // minOnlineStake is the minimum of all samples
	offlineAtMin               string // validators that were offline in that sample
	samples                    int
	timedOut                   int // samples without a result
}

// startSampler starts to sample a network.
func (n *network) startSampler(t *testing.T) *sampler {
	t.Helper()
	return n.startSamplerEvery(t, sampleInterval)
}

func (n *network) startSamplerEvery(t *testing.T, interval time.Duration) *sampler {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	s := &sampler{cancel: stop, done: make(chan struct{})}
	validators := topology.Validators(&n.get(t).Spec)
	for _, v := range validators {
		s.totalStake += v.Stake
	}
	s.minOnlineStake = s.totalStake
	go func() {
		defer close(s.done)
		for tick := time.NewTicker(interval); ctx.Err() == nil; {
			s.sampleOnce(ctx, n, validators)
			select {
			case <-tick.C:
			case <-ctx.Done():
			}
		}
	}()
	t.Cleanup(s.finish)
	return s
}

// sampleOnce takes one sample.
func (s *sampler) sampleOnce(ctx context.Context, n *network, validators []topology.Validator) {
	requestCtx, cancel := context.WithTimeout(ctx, readinessTimeout)
	defer cancel()
	up := make([]bool, len(validators))
	var wg sync.WaitGroup
	for i, v := range validators {
		wg.Go(func() { up[i] = n.isNodeReady(requestCtx, v.Name) })
	}
	wg.Wait()
	if requestCtx.Err() != nil {
		s.timedOut++
		return
	}
	online, down := uint64(0), ""
	for i, v := range validators {
		if up[i] {
			online += v.Stake
		} else {
			down += " " + v.Name
		}
	}
	s.samples++
	if online < s.minOnlineStake {
		s.minOnlineStake, s.offlineAtMin = online, down
	}
}

// isNodeReady reports whether a validator's node is ready.
func (n *network) isNodeReady(ctx context.Context, validator string) bool {
	path := podPath(n.key.Namespace, resources.PodName(n.key.Name, validator), strconv.Itoa(resources.PortMetrics)) + "/readyz"
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.proxy+path, nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func (s *sampler) finish() {
	s.cancel()
	<-s.done
}

// checkQuorumKept stops the sampler and checks that the online stake was always above 2/3.
func (s *sampler) checkQuorumKept(t *testing.T) {
	t.Helper()
	s.finish()
	t.Logf("of a total stake of %d, at least %d was online in %d samples; %d more timed out", s.totalStake, s.minOnlineStake, s.samples, s.timedOut)
	if s.samples < minSamples {
		t.Errorf("there are %d samples, want at least %d", s.samples, minSamples)
	}
	if 3*s.minOnlineStake <= 2*s.totalStake {
		t.Errorf("the online stake was at 2/3 or below: %d of %d, without%s", s.minOnlineStake, s.totalStake, s.offlineAtMin)
	}
}
