package webhook

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const helmHookAnnotation = "helm.sh/hook"

// helmHookErrors rejects a PosTest that "helm test" would create. Helm waits only for hooks that are Jobs or pods.
func helmHookErrors(test object) field.ErrorList {
	if !isHelmTestHook(test) {
		return nil
	}

	return field.ErrorList{field.Forbidden(field.NewPath("metadata", "annotations").Key(helmHookAnnotation),
		`helm test would succeed even if this PosTest fails: `+
			`use a Job as the hook, which creates the test and waits for its verdict; see "posnet manual deploy-app"`)}
}

// isHelmTestHook reads the annotation as Helm does, which still accepts the name that version 2 used.
func isHelmTestHook(o object) bool {
	for hook := range strings.SplitSeq(o.GetAnnotations()[helmHookAnnotation], ",") {
		if name := strings.ToLower(strings.TrimSpace(hook)); name == "test" || name == "test-success" {
			return true
		}
	}

	return false
}
