package controllers

import (
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/node/rpc/message"
)

// chain returns the validators of the chain; nil: no node has reported them.
func (s *observedState) chain() *stakeplan.Chain {
	if s.nodes.Validators == nil {
		return nil
	}

	return &stakeplan.Chain{Set: *s.nodes.Validators, Staking: s.nodes.Staking}
}

// members returns the validators that need a pod; nil: unknown.
//
// A list from before the height of the status does not count. While the others are down, a new node reports the validators
// of the genesis. One of those may have left since, and joined again with other keys.
func (s *observedState) members() *message.Validators {
	if list := s.nodes.Validators; list == nil || list.Height <= uint64(s.network.Status.Height) {
		return nil
	}
	members := s.chain().Members()

	return &members
}
