package main

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

const monitoringValues = "serviceMonitor=true,alerts=true,dashboards=true"

// valuesFile returns the arguments of helm for a file with values.
func valuesFile(t *testing.T, text string) []string {
	t.Helper()

	path := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{"--values", path}
}

// A name or a label can look like a number or a boolean. Helm then passes an integer from --set, and a float from a file.
func TestValuesThatAreNotStrings(t *testing.T) {
	enterRepository(t)

	for name, tt := range map[string]struct{ set, file string }{
		"names": {
			set: "image.tag=1234567,priorityClassName=1234567,watchNamespaces={1234567},imagePullSecrets={1234567}," +
				"networks.imagePullSecrets[0].name=1234567,forbiddenPodLabels={1234567}",
			file: "{image: {tag: 1234567}, priorityClassName: 1234567, watchNamespaces: [1234567], imagePullSecrets: [1234567], " +
				"networks: {imagePullSecrets: [{name: 1234567}]}, forbiddenPodLabels: [1234567]}",
		},
		"labels": {
			set: "podLabels.a=false,podAnnotations.b=1234567,nodeSelector.c=true,monitoring.labels.d=1234567," +
				"tolerations[0].key=e,tolerations[0].value=true",
			file: "{podLabels: {a: false}, podAnnotations: {b: 1234567}, nodeSelector: {c: true}, monitoring: {labels: {d: 1234567}}, " +
				"tolerations: [{key: e, value: true}]}",
		},
		"zero": {set: "image.tag=0,podLabels.a=0", file: "{image: {tag: 0}, podLabels: {a: 0}}"},
	} {
		t.Run(name, func(t *testing.T) {
			common := []string{"--set", monitoringValues}
			want := renderObjects(t, append(common, "--set-string", tt.set)...)

			for _, args := range [][]string{{"--set", tt.set}, valuesFile(t, tt.file)} {
				if got := renderObjects(t, append(common, args...)...); !reflect.DeepEqual(got, want) {
					t.Errorf("the objects with %s differ from those with --set-string", args[0])
				}
			}
		})
	}
}

func TestNamespaceThatIsANumber(t *testing.T) {
	enterRepository(t)

	objects := renderObjects(t, "--namespace", "2026", "--set", monitoringValues)
	for name, o := range objects {
		if text := asYAML(t, o); strings.Contains(text, "namespace: 2026") {
			t.Errorf("%s has a number as a namespace:\n%s", name, text)
		}
	}
}

// YAML reads 1.10 as 1.1, which would select another image.
func TestNumbersThatLoseDigits(t *testing.T) {
	enterRepository(t)

	for _, values := range []string{"image: {tag: 1.10}", "image: {tag: 1234e56}", "podLabels: {version: 1.10}"} {
		_, err := render(t.Context(), chartDir, valuesFile(t, values)...)
		if err := expectError(err, "put it in quotes"); err != nil {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestPullSecrets(t *testing.T) {
	enterRepository(t)

	assertRenders(t, chartDir, "imagePullSecrets[0].name=one,imagePullSecrets[1]=two",
		"- name: one\n", "- name: two\n", "!--image-pull-secrets")
	assertRenders(t, chartDir, "networks.imagePullSecrets[0].name=one,networks.imagePullSecrets[1]=two",
		"- --image-pull-secrets=one,two\n", "!- name: one\n")
}

var upgradeCommand = regexp.MustCompile(`(?m)^helm (upgrade .* image\.tag=v2.*) --wait$`)

// The command of the manual selects the new image, also if the old one was pinned.
func TestUpgradeOfManual(t *testing.T) {
	enterRepository(t)
	page, err := os.ReadFile("docs/install.md")
	if err != nil {
		t.Fatal(err)
	}
	command := upgradeCommand.FindSubmatch(page)
	if command == nil {
		t.Fatalf("docs/install.md has no line that matches %s", upgradeCommand)
	}

	c := testkube.Shared()
	install(t, "image.tag=1234567,image.digest=sha256:"+strings.Repeat("ab", 32))
	if err := helm(t, c.Kubeconfig(t), strings.Fields(string(command[1]))...); err != nil {
		t.Fatal(err)
	}

	var d appsv1.Deployment
	if err := c.Client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "posnet-operator"}, &d); err != nil {
		t.Fatal(err)
	}
	if got := d.Spec.Template.Spec.Containers[0].Image; got != "posnet/posnet:v2" {
		t.Errorf("the image is %s, want posnet/posnet:v2", got)
	}
}
