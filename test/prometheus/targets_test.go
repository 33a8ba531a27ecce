package prometheus_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// serviceMonitor is the part of a ServiceMonitor that this test evaluates in place of the
// Prometheus operator.
type serviceMonitor struct {
	Spec struct {
		Selector  metav1.LabelSelector `json:"selector"`
		Endpoints []struct {
			Port        string           `json:"port"`
			HonorLabels bool             `json:"honorLabels"`
			Relabelings []map[string]any `json:"relabelings"`
		} `json:"endpoints"`
	} `json:"spec"`
}

func readServiceMonitor(t *testing.T, name string) (m serviceMonitor) {
	t.Helper()
	text, err := os.ReadFile("../../config/prometheus/" + name + ".yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &m)
	}
	if err != nil || len(m.Spec.Endpoints) != 1 {
		t.Fatalf("the ServiceMonitor %s has %d endpoints: %v", name, len(m.Spec.Endpoints), err)
	}
	return m
}

// scrapeConfig returns the configuration of one job, as the Prometheus operator writes it.
func (m serviceMonitor) scrapeConfig(t *testing.T, job string, targets ...model.LabelSet) map[string]any {
	t.Helper()
	relabelings, err := json.Marshal(m.Spec.Endpoints[0].Relabelings)
	if err != nil {
		t.Fatal(err)
	}
	var snakeCase any
	text := strings.NewReplacer("sourceLabels", "source_labels", "targetLabel", "target_label").Replace(string(relabelings))
	if err := json.Unmarshal([]byte(text), &snakeCase); err != nil {
		t.Fatal(err)
	}

	var static []map[string]any
	for _, labels := range targets {
		static = append(static, map[string]any{"targets": []model.LabelValue{labels[model.AddressLabel]}, "labels": labels})
	}

	return map[string]any{
		"job_name":        job,
		"honor_labels":    m.Spec.Endpoints[0].HonorLabels,
		"relabel_configs": snakeCase,
		"static_configs":  static,
	}
}

// nodeTargets returns the nodes that a ServiceMonitor selects, with the labels that service
// discovery adds: one target for each Service with the port and each of its pods.
func (e *testEnv) nodeTargets(m serviceMonitor) []model.LabelSet {
	e.Helper()
	var targets []model.LabelSet
	var services corev1.ServiceList
	e.check(e.client.List(e.Context(), &services, client.InNamespace(e.namespace), client.MatchingLabels(m.Spec.Selector.MatchLabels)))
	for _, s := range services.Items {
		for _, port := range s.Spec.Ports {
			if port.Name != m.Spec.Endpoints[0].Port {
				continue
			}
			var pods corev1.PodList
			e.check(e.client.List(e.Context(), &pods, client.InNamespace(e.namespace), client.MatchingLabels(s.Spec.Selector)))
			for _, p := range pods.Items {
				target := targetLabels(e.namespace, s.Name, p.Name, e.kubelet.MetricsAddress(&p))
				for key, value := range p.Labels {
					key = strings.NewReplacer(".", "_", "/", "_", "-", "_").Replace(key)
					target[model.LabelName("__meta_kubernetes_pod_label_"+key)] = model.LabelValue(value)
				}
				targets = append(targets, target)
			}
		}
	}
	return targets
}

// operatorTarget returns the operator as if it ran in a pod.
func (e *testEnv) operatorTarget() model.LabelSet {
	const name = "posnet-operator"
	return targetLabels("posnet-system", name, name+"-0", e.metrics)
}

// targetLabels returns the labels that the Prometheus operator adds to each target.
func targetLabels(namespace, service, pod, address string) model.LabelSet {
	return model.LabelSet{
		model.AddressLabel: model.LabelValue(address), "job": model.LabelValue(service), "namespace": model.LabelValue(namespace),
		"service": model.LabelValue(service), "pod": model.LabelValue(pod),
	}
}
