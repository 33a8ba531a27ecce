package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// copyChart copies the chart without the rest of the repository, and replaces some of its files.
func copyChart(t *testing.T, dir string, files map[string]string) string {
	t.Helper()
	if err := errors.Join(os.CopyFS(dir, os.DirFS(chartDir)), writeFiles(dir, files)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// assertRenders checks that the objects of a chart contain all parts, except those that begin with "!".
func assertRenders(t *testing.T, chart, values string, parts ...string) {
	t.Helper()
	text, err := runTool(t.Context(), "helm", "template", "posnet", chart, "--set", values)
	if err != nil {
		t.Fatal(err)
	}

	for _, part := range parts {
		if words, isAbsent := strings.CutPrefix(part, "!"); strings.Contains(text, words) == isAbsent {
			t.Errorf("with %s, the objects do not match %q", values, part)
		}
	}
}

// Flux appends the revision to the version of the chart.
func TestVersionWithRevision(t *testing.T) {
	enterRepository(t)
	revision := strings.Repeat("a", 49)
	chart := copyChart(t, t.TempDir(), map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: posnet, appVersion: 0.1.0+b, version: 0.1.0+" + revision + ".1}",
	})
	assertRenders(t, chart, "dashboards=true", "helm.sh/chart: posnet-0.1.0_"+revision+"\n", "!0.1.0+")
}

func TestSubchart(t *testing.T) {
	enterRepository(t)
	parent := t.TempDir()
	copyChart(t, filepath.Join(parent, "charts", "posnet"), nil)
	err := writeFiles(parent, map[string]string{"Chart.yaml": "{apiVersion: v2, name: platform, version: 1.0.0, " +
		"dependencies: [{name: posnet, version: '*', condition: posnet.enabled}]}"})
	if err != nil {
		t.Fatal(err)
	}

	assertRenders(t, parent, "posnet.enabled=true,global.team=blue", "kind: Deployment")
	assertRenders(t, parent, "posnet.enabled=false", "!kind:")
}

func TestPlatformValues(t *testing.T) {
	enterRepository(t)
	digest := "sha256:" + strings.Repeat("ab", 32)
	image := "posnet/posnet:v1@" + digest + "\n"
	assertRenders(t, chartDir, "image.tag=v1@"+digest, "image: "+image, "value: "+image, "!65532")
	assertRenders(t, chartDir, "image.tag=v1,networks.podUser=fixed,networks.networkPolicy=false,image.digest="+digest,
		"image: "+image, "--pod-user=fixed", "--network-policies=false")

	for values, words := range map[string]string{
		"image.digest=latest":                                "/image/digest",
		"image.tag=v1@" + digest + ",image.digest=" + digest: "remove one of them",
		"leaderElection.leaseSeconds=9":                      "/leaderElection/leaseSeconds",
		"serviceMonitor.enable=true":                         "'enable' not allowed",
		"watchNamespace=a,watchNamespaces={b}":               "are both set",
	} {
		_, err := render(t.Context(), chartDir, "--set", values)
		if err := expectError(err, words); err != nil {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestLeaseDuration(t *testing.T) {
	enterRepository(t)
	assertRenders(t, chartDir, "replicas=1", "!lease-duration")
	assertRenders(t, chartDir, "replicas=2", "--leader-election-lease-duration=15s")
	assertRenders(t, chartDir, "replicas=2,leaderElection.leaseSeconds=60", "--leader-election-lease-duration=60s")
}

// kubectl drain refuses to evict a pod with an emptyDir.
func TestOperatorHasNoLocalStorage(t *testing.T) {
	enterRepository(t)
	assertRenders(t, chartDir, "crd.install=false", "!emptyDir:", "--webhook-cert-dir=/dev/shm/")
}

func TestDeprecatedValues(t *testing.T) {
	enterRepository(t)
	assertRenders(t, chartDir, "serviceMonitor.enabled=true,serviceMonitor.interval=7s,serviceMonitor.labels.team=blue",
		"kind: ServiceMonitor", "interval: 7s", "!interval: 30s", "team: blue")
	assertRenders(t, chartDir, "serviceMonitor.enabled=false,watchNamespace=games",
		"!kind: ServiceMonitor", "--watch-namespaces=games")
}

// "helm upgrade --reuse-values" renders the chart with the default values of the installed release.
func TestValuesOfEarlierReleases(t *testing.T) {
	enterRepository(t)
	for release, values := range map[string]string{
		"8bc7d42": "serviceMonitor.enabled=true",
		"f1d728b": "serviceMonitor=true",
	} {
		defaults, err := os.ReadFile("hack/chart/testdata/values-" + release + ".yaml")
		if err != nil {
			t.Fatal(err)
		}

		chart := copyChart(t, t.TempDir(), map[string]string{"values.yaml": string(defaults)})
		assertRenders(t, chart, values+",alerts=true,dashboards=true", "interval: 30s", "!--pod-user", "!--network-policies")
	}
}
