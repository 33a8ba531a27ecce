package snapshots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/stateproof"
)

const (
	// maxStateBytes limits the state that a node sends. To verify it takes about four times as much
	// memory, and the operator has 512 MiB.
	maxStateBytes = 16 << 20
	// nodeTimeout is how long one node may take to send its state. Within a cluster, 16 MiB take a
	// second.
	nodeTimeout = 30 * time.Second
	// maxAttempts is the number of nodes that are tried. See forAttempt for the others.
	maxAttempts = 3
)

// responseLimits apply to the genesis, which has 1 MiB at most, and to 100 changes of the validators,
// with up to 100 validators and signatures each.
var responseLimits = nodeclient.Limits{Bytes: 8 << 20, Values: 200_000}

// stateSource contains the nodes that can send the state of a network.
type stateSource struct {
	network types.Hash // id
	height  uint64     // of the newest confirmed block; the state is at most one block older
	nodes   []string   // host:port of their client API, the preferred one first
}

// forAttempt shuffles the nodes if the last attempt to save a snapshot has failed, so that each gets its turn.
func (from stateSource) forAttempt(s *v1alpha1.PosSnapshot) stateSource {
	if readyReason(s) == reasonSaveFailed {
		from.nodes = slices.Clone(from.nodes)
		rand.Shuffle(len(from.nodes), reflect.Swapper(from.nodes))
	}
	return from
}

// findNodes returns the nodes of a network that responded to the last poll, which may be nil: first
// the one with the confirmed height, then by descending height. The error is a conditions.Issue.
func findNodes(n *v1alpha1.PosNetwork, poll *nodemonitor.Snapshot) (stateSource, error) {
	if c := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionDiverged); c != nil && c.Status == metav1.ConditionTrue {
		return stateSource{}, newIssue(reasonDiverged, "network %s has diverged, so its state is ambiguous: %s", n.Name, c.Message)
	}
	if poll == nil || poll.Head == nil {
		return stateSource{}, newIssue(reasonNoNode, "no node of network %s responds", n.Name)
	}
	from := stateSource{network: poll.Head.Status.NetworkID, height: poll.Head.Status.Height, nodes: []string{poll.Head.Address}}
	others := slices.DeleteFunc(slices.Clone(poll.Nodes), func(node nodemonitor.Node) bool { return node.Status == nil || node.Name == poll.Head.Name })
	slices.SortStableFunc(others, func(a, b nodemonitor.Node) int { return cmp.Compare(b.Status.Height, a.Status.Height) })
	for _, node := range others {
		from.nodes = append(from.nodes, node.Address)
	}
	return from, nil
}

// fetch returns the verified state from the first node that sends it.
func fetch(ctx context.Context, from stateSource, timeoutPerNode time.Duration) (*genesis.Snapshot, error) {
	var failures []string
	tooLarge := 0
	nodes := from.nodes[:min(len(from.nodes), maxAttempts)]
	for _, address := range nodes {
		ctx, cancel := context.WithTimeout(ctx, timeoutPerNode)
		content, _, err := light.FetchSnapshot(ctx, address, light.SnapshotOptions{Network: from.network, MaxBytes: maxStateBytes, Limits: responseLimits})
		cancel()
		if err == nil {
			err = checkHeight(content, from.height)
		}
		if err == nil {
			return content, nil
		}
		failures = append(failures, fmt.Sprintf("node %s: %v", address, err))
		if errors.Is(err, stateproof.ErrTooLarge) {
			tooLarge++
		}
	}
	if tooLarge == len(nodes) { // a single node could be wrong
		return nil, tooManyAccounts(fmt.Sprintf("the state of the network has more than %d MiB", maxStateBytes>>20))
	}
	return nil, errors.New(strings.Join(failures, "; "))
}
