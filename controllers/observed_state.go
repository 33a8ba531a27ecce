package controllers

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/apply"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/nettest"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/controllers/validation"
	"github.com/posnet/posnet/node/types"
)

// observedState is the state of a network at the start of a reconcile, and the errors during it.
type observedState struct {
	now           time.Time // read after nodes, so that no poll is newer
	network       *v1alpha1.PosNetwork
	storedNetwork *unstructured.Unstructured // from which network was decoded
	specErrors    field.ErrorList
	cluster       *clusterState
	keys          *networkKeys // empty if they cannot be loaded
	nodes         *nodemonitor.Snapshot
	podIssues     map[string]conditions.Issue // by validator
	test          *nettest.Test               // that runs now; nil: none does
	tested        *nettest.Network            // what that test knows of the network; set by apply
	faults        nettest.Faults
	mining        *v1alpha1.MiningStatus

	serviceIssues []conditions.Issue
	blockers      []conditions.Issue
	progress      []string
	retryError    error // triggers a retry with backoff

	isRetentionPending bool // the policy is Retain, but data may still be deleted with the network
}

// observe reads the state of a network, and adds it to the history. An error means that nothing is known about it.
func (r *Reconciler) observe(ctx context.Context, s *observedState, h *networkHistory) error {
	setMetrics(s.network)
	if err := r.readState(ctx, s, h); err != nil {
		h.chain = lifecycle.ChainHistory{} // pods may run unobserved
		return err
	}

	h.chain.Observe(s.cluster.view(), s.keys.Genesis, s.keys.HasBlocks)
	r.recordCreationEvents(ctx, s)

	return nil
}

func (r *Reconciler) readState(ctx context.Context, s *observedState, h *networkHistory) error {
	n := s.network
	s.specErrors = append(s.specErrors, validation.Spec(&n.Spec, r.forbiddenLabels)...)
	s.nodes = r.monitor.Snapshot(client.ObjectKeyFromObject(n))
	if s.nodes == nil {
		s.nodes = &nodemonitor.Snapshot{}
	}
	s.now = r.clock.Now()

	var err error
	if s.cluster, err = readCluster(ctx, r.client, n); err != nil {
		return err
	}
	s.specErrors = slices.DeleteFunc(s.specErrors, s.isAcceptedAccount)
	r.retainData(ctx, s)

	tests, err := r.tests.List(ctx, client.ObjectKeyFromObject(n))
	if err != nil {
		return err
	}
	s.test, err = r.tests.Select(ctx, tests, n)
	s.retryError = errors.Join(s.retryError, err)
	s.faults = nettest.ReadFaults(n, s.test, s.nodes, s.now)

	s.recordError(r.observeService(ctx, s))
	s.podIssues, err = h.diagnosis.issues(ctx, s.cluster, s.now)
	s.recordError(err)
	if len(s.specErrors) > 0 && len(s.cluster.StatefulSets) == 0 {
		return nil // the network does not exist yet
	}
	keys, err := r.loadOrCreateKeys(ctx, n, s.cluster, s.members())
	if !s.recordError(err) {
		return nil
	}
	s.keys = keys
	keys.HasBlocks = keys.HasBlocks || lifecycle.PollShowsBlocks(s.nodes)
	return nil
}

// isAcceptedAccount reports whether an error is about an account of a chain of protocol version 0, which allows
// invalid public keys. The user could not correct it, because the ledger is immutable.
func (s *observedState) isAcceptedAccount(e *field.Error) bool {
	c := find[*corev1.ConfigMap](s.cluster, resources.GenesisName(s.network.Name))
	if c == nil || !strings.HasPrefix(e.Field, "spec.ledger.accounts") {
		return false
	}

	g, err := resources.ReadGenesis(c)
	return err == nil && g.Version() == 0
}

// recordError adds an error to the status. It reports whether there is none. Errors that the user
// must fix are retried with the next reconcile, all others with backoff.
func (s *observedState) recordError(err error) bool {
	if err == nil {
		return true
	}
	var owner *apply.OwnerError
	var issue conditions.Issue
	switch {
	case errors.As(err, &issue):
		s.blockers = append(s.blockers, issue)
	case errors.As(err, &owner) && owner.IsTerminating:
		s.progress = append(s.progress, err.Error())
	case errors.As(err, &owner):
		s.addBlocker(conditions.ReasonNameConflict, s.cluster.withLabelRemedy(owner))
	case apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota"):
		s.addBlocker(conditions.ReasonQuotaExceeded, err)
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		s.addBlocker(conditions.ReasonObjectRejected, err)
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err): // the cache is outdated
		s.retryError = errors.Join(s.retryError, err)
	default:
		s.addBlocker(conditions.ReasonAPIServerError, err)
		s.retryError = errors.Join(s.retryError, err)
	}
	return false
}

func (s *observedState) addBlocker(reason string, err error) {
	s.blockers = append(s.blockers, conditions.Issue{Reason: reason, Message: err.Error()})
}

// networkID returns the hash of the genesis, also if that is lost; zero: there is no network yet.
func (s *observedState) networkID() types.Hash {
	var id types.Hash
	if s.keys.Genesis != nil {
		return s.keys.Genesis.Network()
	}
	for _, set := range s.cluster.StatefulSets {
		if id.UnmarshalText([]byte(set.Annotations[resources.AnnotationNetworkID])) == nil {
			break
		}
	}
	return id
}

func (s *observedState) nodeOf(n topology.Node) nodemonitor.Node {
	return health.Polled(s.nodes, n, s.cluster.Pods[n.Name])
}

// podAddress returns the address of a pod's client API; empty: it has no address yet.
func podAddress(p *corev1.Pod) string {
	if p.Status.PodIP == "" {
		return ""
	}
	return net.JoinHostPort(p.Status.PodIP, strconv.Itoa(resources.PortAPI))
}
