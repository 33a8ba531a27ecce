package webhook

import (
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// helmWarnings reports a PosTest that "helm test" would create. Helm waits only for hooks that are Jobs or pods.
func helmWarnings(test object) admission.Warnings {
	if !isHelmTestHook(test) {
		return nil
	}

	return admission.Warnings{`helm test does not wait for a PosTest, and succeeds even if it fails: ` +
		`let a Job create it and wait for the verdict, see "posnet manual deploy-app"`}
}

// isHelmTestHook reads the annotation as Helm does, which still accepts the name that version 2 used.
func isHelmTestHook(o object) bool {
	for hook := range strings.SplitSeq(o.GetAnnotations()["helm.sh/hook"], ",") {
		if name := strings.ToLower(strings.TrimSpace(hook)); name == "test" || name == "test-success" {
			return true
		}
	}

	return false
}
