package controllers

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

// deletedClaim returns the claim of a validator if it only remains because of its pod; nil: it has no such claim.
func (s *observedState) deletedClaim(validator string) *corev1.PersistentVolumeClaim {
	claim := s.cluster.Claims[validator]
	if !lifecycle.ClaimEndsWithPod(claim, s.cluster.Pods[validator]) {
		return nil
	}

	return claim
}

// volumeLoss returns why the data of a validator would end with its pod, and since when; empty: it would not.
func (s *observedState) volumeLoss(validator string) (reason string, since time.Time) {
	claim := s.deletedClaim(validator)
	if claim == nil {
		return "", since
	}

	n := s.network
	return fmt.Sprintf("volume claim %s is deleted, and its data ends with pod %s. If other nodes have the chain, run: "+
		"kubectl posnet replace -n %s %s %s. Otherwise first set the reclaim policy of its PersistentVolume to Retain, or save a snapshot",
		claim.Name, resources.PodName(n.Name, validator), n.Namespace, n.Name, validator), claim.DeletionTimestamp.Time
}
