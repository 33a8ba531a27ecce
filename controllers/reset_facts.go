package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/reset"
)

// observedReset is the state of a network's reset. Package reset explains the steps.
type observedReset struct {
	reset.Facts
	preparedChain
}

// preparedChain is the next chain, as a reset has stored it.
type preparedChain struct {
	secret *corev1.Secret      // nil: there is none
	next   lifecycle.NextChain // its content, unless that is unreadable
}

// resetFacts gathers all facts but HasOldObjects. That one takes requests, which only a committed reset makes.
func (s *observedState) resetFacts() reset.Facts {
	f := reset.Facts{
		Network:    s.stored.decoded,
		Owners:     s.stored.resetOwners,
		Now:        s.now,
		Discarded:  lifecycle.Discarded(find[*corev1.Secret](s.cluster, resources.AuthorityName(s.network.Name))),
		IsPrepared: s.reset.secret != nil,
		PreparedID: s.reset.id(),
	}
	f.ChainID = s.chainID(f.IsCommitted())

	return f
}

// chainID is like networkID. If nothing but volumes is left of a chain, it keeps the id of the status, which a reset needs.
func (s *observedState) chainID(isResetCommitted bool) string {
	switch id := s.networkID(); {
	case !id.IsZero():
		return id.String()
	case isResetCommitted, s.cluster.view().HasHadGenesis():
		return s.network.Status.NetworkID
	}

	return ""
}

// readPreparedChain takes no request unless the status or the cache points to a prepared chain.
func readPreparedChain(ctx context.Context, apiReader client.Reader, c *clusterState) (preparedChain, error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: lifecycle.NextChainName(c.network.Name)}}
	if !reset.IsUnderWay(c.network) && c.live(secret) == nil {
		return preparedChain{}, nil
	}

	exists, err := c.get(ctx, apiReader, secret)
	isOwn := metav1.IsControlledBy(secret, c.network) || hasLabels(secret, requiredLabels(c.network.Name))
	if !exists || !isOwn {
		return preparedChain{}, err
	}
	return newPreparedChain(secret), err
}

func newPreparedChain(secret *corev1.Secret) preparedChain {
	prepared := preparedChain{secret: secret}
	if next, err := lifecycle.ReadNextChain(secret); err == nil {
		prepared.next = next
	}

	return prepared
}

// id is empty for an unreadable chain, so that it is abandoned.
func (p preparedChain) id() string {
	if p.next.Genesis == nil {
		return ""
	}

	return p.next.Genesis.Network().String()
}
