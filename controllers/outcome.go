package controllers

import (
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/internal/testdriver"
	"github.com/posnet/posnet/internal/control/conditions"
)

// outcome collects the results of the steps of one reconcile, which the status then reports.
type outcome struct {
	cluster *clusterState // explains conflicts of names

	blockers   []conditions.Issue
	progress   []string
	retryError error // triggers a retry with backoff

	isRetentionPending bool // the policy is Retain, but data may still be deleted with the network
	isTryingImage      bool // a reset begins as soon as that is done
	hasBudgetFailed    bool // a disruption budget could not be written, so no stake may move
	lacksEmptyRecord   bool // the authority's Secret does not say yet that its chain has no block

	failedReleases []string // released validators that have not got their template, so that their pods keep running

	apiService *corev1.Service // if this reconcile has applied it; the cache can still have the earlier one
	appEnv     appEnvOutcome

	tested *testdriver.Network // what the running test knows of the network
	mining *v1alpha1.MiningStatus
}

// retry repeats the reconcile with backoff if there is an error. The status does not report it.
func (o *outcome) retry(err error) {
	o.retryError = errors.Join(o.retryError, err)
}

// recordError adds an error to the status. It reports whether there is none. Errors that the user
// must fix are retried with the next reconcile, all others with backoff.
func (o *outcome) recordError(err error) bool {
	if err == nil {
		return true
	}
	var owner *apply.OwnerError
	var issue conditions.Issue
	switch {
	case errors.As(err, &issue):
		o.blockers = append(o.blockers, issue)
	case errors.As(err, &owner) && owner.IsTerminating:
		o.progress = append(o.progress, err.Error())
	case errors.As(err, &owner):
		o.addBlocker(conditions.ReasonNameConflict, o.cluster.withLabelRemedy(owner))
	case isQuotaError(err):
		o.addBlocker(conditions.ReasonQuotaExceeded, err)
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		o.addBlocker(conditions.ReasonObjectRejected, err)
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err): // the cache is outdated
		o.retry(err)
	default:
		o.addBlocker(conditions.ReasonAPIServerError, err)
		o.retry(err)
	}
	return false
}

func isQuotaError(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

func (o *outcome) addBlocker(reason string, err error) {
	o.blockers = append(o.blockers, conditions.Issue{Reason: reason, Message: statustext.Rejection(err)})
}
