package convergetest

import corev1 "k8s.io/api/core/v1"

// hasAppEnv reports whether a pod that follows the status to its environment learns the id of the current chain.
func (w *world) hasAppEnv() bool {
	env := find[*corev1.ConfigMap](w.api, w.status.Endpoints.ConfigMap)

	return env != nil && env.Data["POSNET_NETWORK_ID"] == w.chain.id.String()
}
