package resources_test

import (
	"regexp"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

func TestLoadPodHasItsOwnImageAndResources(t *testing.T) {
	const (
		ofNetwork = "image: network, template: {resources: {requests: {cpu: 2}, limits: {memory: 1000M}}}"
		fromPod   = "" // the kubelet sets GOMEMLIMIT
	)
	type settings struct{ image, cpu, memory, goMemory string }

	for name, tt := range map[string]struct {
		network, load string
		want          settings
	}{
		"the defaults":    {"", "", settings{"operator", "25m", "0", fromPod}},
		"inherited":       {ofNetwork, "", settings{"network", "2", "1G", "900000000"}},
		"its image":       {ofNetwork, "image: load", settings{"load", "2", "1G", "900000000"}},
		"its resources":   {ofNetwork, "resources: {requests: {cpu: 3}, limits: {memory: 500M}}", settings{"network", "3", "500M", "450000000"}},
		"no limit merged": {ofNetwork, "resources: {requests: {cpu: 3}}", settings{"network", "3", "0", fromPod}},
		"empty resources": {ofNetwork, "resources: {}", settings{"network", "25m", "0", fromPod}},
	} {
		n := network(t, "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: net}\n"+
			"spec: {validators: [{name: ann, stake: 1}], "+tt.network+"}")
		before := n.DeepCopy()

		test := &v1alpha1.PosTest{}
		if err := yaml.UnmarshalStrict([]byte("spec: {load: {rate: 7, "+tt.load+"}}"), test); err != nil {
			t.Fatal(err)
		}

		c := resources.Load(n, test, "operator")[1].(*batchv1.Job).Spec.Template.Spec.Containers[0]
		got := settings{c.Image, c.Resources.Requests.Cpu().String(), c.Resources.Limits.Memory().String(), c.Env[0].Value}
		if got != tt.want || c.Env[0].Name != "GOMEMLIMIT" {
			t.Errorf("%s: got %+v and the variable %s, want %+v", name, got, c.Env[0].Name, tt.want)
		}
		if !equality.Semantic.DeepEqual(n, before) {
			t.Errorf("%s: the network has changed", name)
		}
	}
}

// A generator of 0.10.0 exits at the flag, so only a load with data gets it.
func TestLoadPodGetsTheSizeOfItsData(t *testing.T) {
	n := network(t, "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: net}\nspec: {validators: [{name: ann, stake: 1}]}")

	for size, want := range map[int32]string{0: "", 512: "--data-bytes 512"} {
		test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Load: &v1alpha1.TestLoad{Rate: 7, DataBytes: size}}}
		command := resources.Load(n, test, "operator")[1].(*batchv1.Job).Spec.Template.Spec.Containers[0].Command

		if got := regexp.MustCompile(`--data-bytes \d+`).FindString(strings.Join(command, " ")); got != want {
			t.Errorf("with %d bytes, the command is %q", size, command)
		}
	}
}
