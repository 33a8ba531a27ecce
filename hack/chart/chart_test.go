package main

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// parseObjects returns the objects in YAML documents by kind and name.
func parseObjects(t *testing.T, text string) map[string]map[string]any {
	t.Helper()
	all := map[string]map[string]any{}
	for _, one := range strings.Split("\n"+text, "\n---\n") {
		var o map[string]any
		if err := yaml.Unmarshal([]byte(one), &o); err != nil {
			t.Fatalf("%v in\n%s", err, one)
		}
		if len(o) == 0 {
			continue
		}
		metadata := o["metadata"].(map[string]any)
		name := o["kind"].(string) + "/" + metadata["name"].(string)
		if own, _ := metadata["namespace"].(string); own != "" && own != namespace {
			name += "." + own
		}
		if all[name] != nil {
			t.Errorf("duplicate object %s", name)
		}
		all[name] = o
		checkFields(t, name, one)
	}
	return all
}

// checkFields checks that an object has no unknown fields.
func checkFields(t *testing.T, name, text string) {
	t.Helper()
	kind, _, _ := strings.Cut(name, "/")
	into := map[string]any{
		"Namespace": &corev1.Namespace{}, "Deployment": &appsv1.Deployment{}, "Service": &corev1.Service{}, "Secret": &corev1.Secret{},
		"ServiceAccount": &corev1.ServiceAccount{}, "PodDisruptionBudget": &policyv1.PodDisruptionBudget{}, "NetworkPolicy": &networkingv1.NetworkPolicy{},
		"Role": &rbacv1.Role{}, "ClusterRole": &rbacv1.ClusterRole{}, "RoleBinding": &rbacv1.RoleBinding{}, "ClusterRoleBinding": &rbacv1.ClusterRoleBinding{},
		"ValidatingWebhookConfiguration": &admissionv1.ValidatingWebhookConfiguration{}, "CustomResourceDefinition": &apiextensionsv1.CustomResourceDefinition{},
		"ValidatingAdmissionPolicy": &admissionv1.ValidatingAdmissionPolicy{}, "ValidatingAdmissionPolicyBinding": &admissionv1.ValidatingAdmissionPolicyBinding{},
		"ConfigMap": &corev1.ConfigMap{}, "ServiceMonitor": &map[string]any{}, "PrometheusRule": &map[string]any{},
	}[kind]
	if into == nil {
		t.Errorf("%s has an unknown kind", name)
	} else if err := yaml.UnmarshalStrict([]byte(text), into); err != nil {
		t.Errorf("%s: %v", name, err)
	}
}

// renderObjects returns the objects of the chart.
func renderObjects(t *testing.T, args ...string) map[string]map[string]any {
	t.Helper()
	documents, err := render(t.Context(), chartDir, args...)
	if err != nil {
		t.Fatal(err)
	}
	var text []string
	for _, d := range documents {
		text = append(text, d.text)
	}
	return parseObjects(t, strings.Join(text, "\n---\n"))
}

// "kubectl apply -k config/default" installs the same objects as the chart, except the namespace
// and the labels of Helm.
func TestKustomizeMatchesChart(t *testing.T) {
	enterRepository(t)
	var text []string
	for _, dir := range []string{"config/default", "config/prometheus", "config/alerts", "config/dashboards"} {
		out, err := runTool(t.Context(), "kustomize", "build", dir)
		if err != nil {
			t.Fatal(err)
		}
		text = append(text, out)
	}
	config := parseObjects(t, strings.Join(text, "\n---\n"))
	if config["Namespace/"+namespace] == nil {
		t.Errorf("config/default has no namespace %s", namespace)
	}
	delete(config, "Namespace/"+namespace)

	chart := renderObjects(t, "--set", "serviceMonitor=true,alerts=true,dashboards=true")
	for name, o := range chart {
		metadata := o["metadata"].(map[string]any)
		for _, field := range []string{"labels", "annotations"} {
			if values, ok := metadata[field].(map[string]any); ok {
				maps.DeleteFunc(values, func(key string, _ any) bool {
					return strings.HasPrefix(key, "helm.sh/") || key == "app.kubernetes.io/managed-by"
				})
			}
		}
		if !reflect.DeepEqual(config[name], o) {
			t.Errorf("%s differs: config has\n%s\nthe chart has\n%s", name, asYAML(t, config[name]), asYAML(t, o))
		}
	}
	for name := range config {
		if chart[name] == nil {
			t.Errorf("config has %s, the chart has not", name)
		}
	}
}

func asYAML(t *testing.T, v any) string {
	t.Helper()
	text, err := yaml.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestLint(t *testing.T) {
	enterRepository(t)
	if _, err := runTool(t.Context(), "helm", "lint", "--strict", chartDir); err != nil {
		t.Error(err)
	}
}

func TestValues(t *testing.T) {
	enterRepository(t)
	defaults := slices.Sorted(maps.Keys(renderObjects(t)))
	for name, tt := range map[string]struct {
		sets        []string
		more, fewer []string
		words       []string // in the JSON of the Deployment
	}{
		"everything": {
			sets: []string{
				"replicas=3", "serviceMonitor=true", "alerts=true", "dashboards=true", "image.repository=mirror.example:5000/posnet", "image.tag=v2", "image.pullPolicy=Never",
				"imagePullSecrets={one,two}", "forbiddenPodLabels={app,team/*}", "logLevel=debug", "resources.limits.memory=1Gi", "nodeSelector.disk=ssd",
				"priorityClassName=high", "tolerations[0].key=chain", "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=zone",
				"podLabels.team=chain", "podAnnotations.note=mine",
			},
			more: []string{
				"PodDisruptionBudget/posnet-operator", "ServiceMonitor/posnet-nodes", "ServiceMonitor/posnet-operator", "PrometheusRule/posnet",
				"ConfigMap/posnet-dashboard-network", "ConfigMap/posnet-dashboard-networks",
			},
			words: []string{
				`"replicas":3`, `"--leader-elect"`, `"image":"mirror.example:5000/posnet:v2"`, `"name":"POSNET_IMAGE","value":"mirror.example:5000/posnet:v2"`,
				`"imagePullPolicy":"Never"`, `"imagePullSecrets":[{"name":"one"},{"name":"two"}]`, `"--forbidden-pod-labels=app,team/*"`, `"--log-level=debug"`,
				`"limits":{"memory":"1Gi"}`, `"nodeSelector":{"disk":"ssd"}`, `"priorityClassName":"high"`, `"tolerationSeconds":10},{"key":"chain"}]`,
				`"affinity":{"podAntiAffinity":`, `"team":"chain"`, `"note":"mine"`,
			},
		},
		"some namespaces": {
			sets: []string{"watchNamespaces={games,labs}"},
			more: []string{
				"Role/posnet-networks.games", "RoleBinding/posnet-networks.games", "Role/posnet-networks.labs", "RoleBinding/posnet-networks.labs",
				"ClusterRole/posnet-operator-webhook-posnet-system", "ClusterRoleBinding/posnet-operator-webhook-posnet-system",
				"ValidatingWebhookConfiguration/posnet-webhook-posnet-system",
			},
			fewer: []string{
				"ClusterRole/posnet-operator", "ClusterRoleBinding/posnet-operator", "ClusterRole/posnet-operator-webhook",
				"ClusterRoleBinding/posnet-operator-webhook", "ValidatingWebhookConfiguration/posnet-webhook",
				"ClusterRole/posnet-operator-hosts", "ClusterRoleBinding/posnet-operator-hosts",
				"ValidatingAdmissionPolicy/posnet-operator", "ValidatingAdmissionPolicyBinding/posnet-operator",
			},
			words: []string{`"--watch-namespaces=games,labs"`, `"--webhook-configuration=posnet-webhook-posnet-system"`},
		},
		"drains": {
			sets:  []string{"networks.replaceOnDrain=true", "networks.podDisruptionBudgets=false"},
			words: []string{`"--replace-on-drain"`, `"--pod-disruption-budgets=false"`},
		},
		"no webhook": {
			sets: []string{"webhook.enabled=false"},
			fewer: []string{
				"Secret/posnet-webhook-cert", "Service/posnet-webhook", "ValidatingWebhookConfiguration/posnet-webhook",
				"ClusterRole/posnet-operator-webhook", "ClusterRoleBinding/posnet-operator-webhook",
			},
			words: []string{`"--webhook=false"`},
		},
		"no kind and no policy": {
			sets:  []string{"crd.install=false", "networkPolicy.enabled=false"},
			fewer: []string{"CustomResourceDefinition/posnetworks.posnet.dev", "CustomResourceDefinition/possnapshots.posnet.dev", "CustomResourceDefinition/postests.posnet.dev", "ClusterRole/posnet-edit", "ClusterRole/posnet-view", "NetworkPolicy/posnet-operator"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := renderObjects(t, setFlags(tt.sets)...)
			want := slices.DeleteFunc(append(slices.Clone(defaults), tt.more...), func(o string) bool { return slices.Contains(tt.fewer, o) })
			slices.Sort(want)
			if names := slices.Sorted(maps.Keys(got)); !slices.Equal(names, want) {
				t.Errorf("the objects are %q, want %q", names, want)
			}
			deployment, err := json.Marshal(got["Deployment/posnet-operator"])
			if err != nil {
				t.Fatal(err)
			}
			for _, word := range tt.words {
				if !strings.Contains(string(deployment), word) {
					t.Errorf("the Deployment lacks %s:\n%s", word, deployment)
				}
			}
		})
	}
}

func TestNamespacedOperatorCanReadNodes(t *testing.T) {
	enterRepository(t)
	got := renderObjects(t, "--set", "watchNamespaces={games}", "--set", "readNodes=true")

	for _, kind := range []string{"ClusterRole", "ClusterRoleBinding"} {
		if _, exists := got[kind+"/posnet-operator-hosts-posnet-system"]; !exists {
			t.Errorf("there is no %s for hosts", kind)
		}
	}
}

func setFlags(values []string) (args []string) {
	for _, v := range values {
		args = append(args, "--set", v)
	}
	return args
}

// "helm uninstall" does not delete the CustomResourceDefinition.
func TestCRDIsRetained(t *testing.T) {
	enterRepository(t)
	objects := renderObjects(t)
	for _, name := range []string{"posnetworks", "possnapshots", "postests"} {
		crd := objects["CustomResourceDefinition/"+name+".posnet.dev"]
		annotations := crd["metadata"].(map[string]any)["annotations"].(map[string]any)
		if annotations["helm.sh/resource-policy"] != "keep" {
			t.Errorf("the annotations are %v: helm uninstall would delete all %s", annotations, name)
		}
	}
}

func TestValuesSchema(t *testing.T) {
	enterRepository(t)
	for _, refused := range []map[string]string{ // helm reports all errors at once
		{
			"replicas=many":                    "at '/replicas': got string, want integer",
			"replica=2":                        "additional properties 'replica' not allowed",
			"image.tag=a b":                    "at '/image/tag': 'a b' does not match pattern",
			"image.repository=":                "at '/image/repository'",
			"image.pullPolicy=Sometimes":       "at '/image/pullPolicy': value must be one of 'Always', 'IfNotPresent', 'Never'",
			"logLevel=loud":                    "at '/logLevel': value must be one of 'debug', 'info', 'warn', 'error'",
			"webhook.enabled=maybe":            "at '/webhook/enabled': got string, want boolean",
			"webhook.failurePolicy=Perhaps":    "at '/webhook/failurePolicy': value must be one of 'Ignore', 'Fail'",
			"webhook.timeoutSeconds=60":        "at '/webhook/timeoutSeconds': maximum",
			"serviceMonitor=yes":               "at '/serviceMonitor': got string, want boolean",
			"alerts.enabled=true":              "at '/alerts': got object, want boolean",
			"dashboards=1":                     "at '/dashboards': got number, want boolean",
			"monitoring.interval=often":        "at '/monitoring/interval': 'often' does not match pattern",
			"monitoring.labels.release={a}":    "at '/monitoring/labels/release': got array",
			"watchNamespaces={Not_A_Name}":     "at '/watchNamespaces/0': 'Not_A_Name' does not match pattern",
			"resources.limit.memory=1Gi":       "at '/resources': additional properties 'limit' not allowed",
			"nodeSelector.disks.ssd=3":         "at '/nodeSelector/disks': got object",
			"imagePullSecrets[0].nam=mirror":   "missing property 'name'",
			"networks.imagePullSecrets=mirror": "at '/networks/imagePullSecrets': got string, want array",
			"crd.keep=false":                   "at '/crd': additional properties 'keep' not allowed",
		},
		{"replicas=-1": "at '/replicas': minimum", "networkPolicy=true": "at '/networkPolicy': got boolean, want object"},
		{"replicas=11": "at '/replicas': maximum", "image.tag=-1": "at '/image/tag': minimum"},
	} {
		_, err := render(t.Context(), chartDir, setFlags(slices.Collect(maps.Keys(refused)))...)
		if err == nil {
			t.Errorf("accepted: %q", slices.Collect(maps.Keys(refused)))
			continue
		}
		for set, words := range refused {
			if !strings.Contains(err.Error(), words) {
				t.Errorf("the error for %s does not contain %q: %v", set, words, err)
			}
		}
	}
}

// The webhook configuration of the chart matches the markers in controllers/webhook.
func TestWebhookMatchesCode(t *testing.T) {
	enterRepository(t)
	text, err := runTool(t.Context(), "controller-gen", "webhook", "paths=./controllers/webhook/...", "output:webhook:stdout")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ = strings.Cut(text, "---\n")
	var served, installed admissionv1.ValidatingWebhookConfiguration
	if err := yaml.Unmarshal([]byte(text), &served); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(asYAML(t, renderObjects(t)["ValidatingWebhookConfiguration/posnet-webhook"])), &installed); err != nil {
		t.Fatal(err)
	}
	if len(served.Webhooks) != 2 || len(installed.Webhooks) != 2 {
		t.Fatalf("%d webhooks are served, %d installed: want 2", len(served.Webhooks), len(installed.Webhooks))
	}
	for _, got := range installed.Webhooks {
		want := served.Webhooks[slices.IndexFunc(served.Webhooks, func(w admissionv1.ValidatingWebhook) bool { return w.Name == got.Name })]
		for i := range want.Rules { // the API server's default, see TestHelmTakesOverKustomize
			want.Rules[i].Scope = new(admissionv1.AllScopes)
		}
		want.ClientConfig.Service.Name, want.ClientConfig.Service.Namespace = got.ClientConfig.Service.Name, got.ClientConfig.Service.Namespace
		if !reflect.DeepEqual(got, want) {
			t.Errorf("the chart has\n%s\nthe marker describes\n%s", asYAML(t, got), asYAML(t, want))
		}
	}
}
