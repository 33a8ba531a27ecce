package preflight_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/internal/control/conditions"
)

// These are the texts of Kubernetes 1.34. The tests in controllers/test/apiserver get theirs from a real API server.
const (
	forbidden      = `Error creating: pods "alpha-image-0-x" is forbidden: `
	noMorePods     = forbidden + "exceeded quota: full, requested: pods=1, used: pods=4, limited: pods=4"
	missingAccount = forbidden + `error looking up service account games/alpha: serviceaccount "alpha" not found`
	policy         = forbidden + "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: "
)

func TestOnlyTwoRefusalsAreExcused(t *testing.T) {
	type verdicts struct{ knownImage, newImage, claim bool } // the reset may proceed

	for message, want := range map[string]verdicts{
		noMorePods:     {knownImage: true, claim: true},
		missingAccount: {knownImage: true, newImage: true},

		"a text of the future": {},
		"Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical]}]": {},
		forbidden + "status unknown for quota: team, resources: pods":                                           {},
		forbidden + "no PriorityClass with name serviceaccount was found":                                       {},
		policy + "not usable by user or serviceaccount":                                                         {},
		policy + "exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4":                       {},
	} {
		proceeds := func(isGated bool) bool {
			trial := beginTrial(isGated)
			trial.ObserveRejection("job", message, trialStart)
			isOver, _ := trial.Result()
			return isOver
		}
		if got := (verdicts{proceeds(true), proceeds(false), preflight.CheckRefusal("Secret", message) == nil}); got != want {
			t.Errorf("%s: got %+v", message, got)
		}

		withoutJob := beginTrial(true)
		withoutJob.ObserveRefusedJob(message, trialStart)
		if _, err := withoutJob.Result(); reasonOf(err) != conditions.ReasonObjectRejected {
			t.Errorf("%s: a refused Job gives %v", message, err)
		}
	}
}

func TestFullQuotaMustLeaveNoQuotaUnchecked(t *testing.T) {
	const (
		full       = "metadata: {name: full}, status: {hard: {pods: 4}, used: {pods: 4}}"
		onMemory   = "status: {hard: {limits.memory: 1Gi}}"
		withScope  = ", spec: {scopes: [NotTerminating]}"
		withMemory = forbidden + "exceeded quota: full, requested: limits.memory=512Mi,pods=1, used: pods=4"
	)

	for name, tt := range map[string]struct {
		rejection  string
		isMeasured bool
		quotas     []string
		waits      bool
	}{
		"only pods are limited":           {rejection: noMorePods, quotas: []string{full, "status: {hard: {secrets: 9}}"}},
		"memory is limited":               {rejection: noMorePods, quotas: []string{full, onMemory}, waits: true},
		"CPU is limited":                  {rejection: withMemory, quotas: []string{full, "status: {hard: {cpu: 1}}"}, waits: true},
		"the refusal shows the memory":    {rejection: withMemory, quotas: []string{full, onMemory}},
		"but that quota has a scope":      {rejection: withMemory, quotas: []string{full, onMemory + withScope}, waits: true},
		"an earlier pod was admitted":     {rejection: noMorePods, isMeasured: true, quotas: []string{full, onMemory}},
		"the full quota has a scope":      {rejection: noMorePods, quotas: []string{full + withScope}, waits: true},
		"it is not one of this namespace": {rejection: noMorePods, quotas: []string{"metadata: {name: other}"}, waits: true},
		"no quota has refused the pod":    {rejection: missingAccount, quotas: []string{full, onMemory}},
	} {
		n, chain := &v1alpha1.PosNetwork{}, newChain(t, "2Gi", "")
		chain.Pods[0].Labels = map[string]string{"team": "blue"}
		chain.Pods[0].Status = *parse[corev1.PodStatus](t, statusWith(running))

		trial := beginTrial(true)
		if tt.isMeasured {
			trial.Measure(chain.Pods[0])
		}
		trial.ObserveRejection("job", tt.rejection, trialStart)
		next := preflight.WithAdmission(n, chain, chain, map[string]*preflight.Trial{preflight.TrialJobs(n, chain, chain)[0].Name: trial})

		var quotas []corev1.ResourceQuota
		for _, text := range tt.quotas {
			quotas = append(quotas, *parse[corev1.ResourceQuota](t, text))
		}
		if err := preflight.CheckQuotas(quotas, chain, next); (err != nil) != tt.waits {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
