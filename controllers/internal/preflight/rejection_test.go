package preflight

import "testing"

// TestResetAsksTheAPIServer in package controllers gets most of these messages from a real API server.
func TestClassify(t *testing.T) {
	const forbidden = `Error creating: pods "alpha-image-0-x" is forbidden: `
	const policy = forbidden + "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: "

	for want, messages := range map[cause][]string{
		ownCheck: {
			forbidden + "failed quota: team: must specify limits.memory for: node",
			forbidden + "maximum memory usage per Container is 128Mi, but limit is 256Mi",
			forbidden + "[minimum cpu usage per Pod is 1, but request is 25m, maximum cpu usage per Pod is 2.  No limit is specified]",
			forbidden + "memory max limit to request ratio per Container is 2, but provided ratio is 4.000000",
			forbidden + "insufficient quota to match these scopes: [{PriorityClass In [system-node-critical]}]",
			forbidden + "no PriorityClass with name serviceaccount was found",
			forbidden + `pod rejected: RuntimeClass "gvsor" not found`,
			forbidden + "conflict: runtimeClass.scheduling.nodeSelector[a] = b; pod.spec.nodeSelector[a] = c",
			forbidden + `violates PodSecurity "baseline:latest": forbidden AppArmor profile`,
			`Error creating: Pod "x" is invalid: spec.containers[0].resources.requests: Invalid value: "64Mi": ` +
				"must be less than or equal to memory limit of 32Mi",
		},
		fullQuota: {
			forbidden + "exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4",
			forbidden + "status unknown for quota: team, resources: pods",
		},
		missingAccount: {forbidden + `error looking up service account games/alpha: serviceaccount "alpha" not found`},
		otherPolicy: {
			policy + "pods must specify anti-affinity",
			policy + "maximum cpu usage per Pod is 1",
			`Error creating: admission webhook "team.example" denied the request: violates PodSecurity "restricted"`,
			`Error creating: Pod "x" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "data"`,
		},
	} {
		for _, message := range messages {
			if got := classify(message); got != want {
				t.Errorf("%s: got the cause %d, want %d", message, got, want)
			}
		}
	}
}

func TestRequestedUsage(t *testing.T) {
	got := requestedUsage("exceeded quota: small, requested: limits.memory=512Mi,pods=many, used: limits.memory=1Gi")

	if memory := got["limits.memory"]; len(got) != 1 || memory.Value() != 512<<20 {
		t.Errorf("got %v", got)
	}
}
