package test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestAllRunsHaveTheSameGenerator(t *testing.T) {
	const (
		own    = "{rate: 7, image: own, resources: {limits: {cpu: 5}}}"
		images = "--vary image=old,new"
		cpus   = "--vary template.resources.requests.cpu=2,3"
	)

	for name, tt := range map[string]struct{ load, args, want string }{
		"nothing varies":         {"{rate: 7}", "--runs 2", "{rate: 7}"},
		"it inherits no factor":  {"{rate: 7}", "--vary validators.ann.image=a,b --vary validators.ann.template.labels.a=b,c", "{rate: 7}"},
		"the image":              {"{rate: 7}", images, "{rate: 7, image: old}"},
		"the resources":          {"{rate: 7}", cpus, "{rate: 7, resources: {requests: {cpu: 2}}}"},
		"both":                   {"{rate: 7}", images + " " + cpus, "{rate: 7, image: old, resources: {requests: {cpu: 2}}}"},
		"the first has none":     {"{rate: 7}", "--vary template.resources.requests=[{},{\"cpu\":3}]", "{rate: 7, resources: {}}"},
		"it has its own":         {own, images + " " + cpus, own},
		"--load precedes a pin":  {"{rate: 7}", images + " --load image=flag", "{rate: 7, image: flag}"},
		"--load keeps the rest":  {own, "--runs 2 --load resources.limits.cpu=6", "{rate: 7, image: own, resources: {limits: {cpu: 6}}}"},
		"--rate keeps the rest":  {own, "--runs 2 --rate 9", "{rate: 9, image: own, resources: {limits: {cpu: 5}}}"},
		"--rate adds a load":     {"null", images + " --rate 9", "{rate: 9, image: old}"},
		"--load adds a load":     {"null", images + " --load rate=9", "{rate: 9, image: old}"},
		"no load":                {"null", images + " --vary template.labels.a=b,c", "null"},
		"no load, also by a pin": {"null", "--runs 2 --load image=flag", "null"},
	} {
		t.Run(name, func(t *testing.T) {
			writeStudy(t, "", "load: "+tt.load+", "+oneStep)

			var want *v1alpha1.TestLoad
			if err := yaml.UnmarshalStrict([]byte(tt.want), &want); err != nil {
				t.Fatal(err)
			}

			c := inCluster(t, strings.Fields(tt.args)...)
			if len(c.ran) < 2 {
				t.Fatalf("%d runs", len(c.ran))
			}
			for _, run := range append(c.checked, c.ran...) {
				expectEqual(t, "the load", run.Test.Spec.Load, want)
			}
		})
	}
}

// The second test needs no pins. Those of the first one would replace its own generator.
func TestReplayKeepsTheGeneratorOfEachTest(t *testing.T) {
	t.Setenv("MSYSTEM", "MINGW64") // on Windows, too, the command is for a POSIX shell
	writeStudy(t, "", withLoad, "load: {rate: 8, image: own, resources: {limits: {cpu: 5}}}, "+oneStep)

	first := inCluster(t, "--vary", "image=old,new", "--vary", "template.resources.requests.cpu=2,3")
	if len(first.replays) != 8 {
		t.Fatalf("%d runs of two tests with four combinations", len(first.replays))
	}

	for i, replay := range first.replays {
		want := first.ran[i].Test
		again := inCluster(t, splitCommand(strings.TrimPrefix(replay, "kubectl posnet test "))...)

		same := slices.IndexFunc(again.ran, func(c ClusterCase) bool { return c.Test.Name == want.Name })
		expectEqual(t, "the load of "+replay, again.ran[same].Test.Spec.Load, want.Spec.Load)
	}
}

func TestEachRateKeepsTheGenerator(t *testing.T) {
	writeStudy(t, "", "load: {rate: 7, image: own}, "+oneStep)

	var loads []v1alpha1.TestLoad
	for _, run := range inCluster(t, "--vary", "load.rate=8,9").ran {
		loads = append(loads, *run.Test.Spec.Load)
	}
	expectEqual(t, "the load of each run", loads, []v1alpha1.TestLoad{{Rate: 8, Image: "own"}, {Rate: 9, Image: "own"}})
}

func TestGeneratorThatCannotBePinnedIsRefused(t *testing.T) {
	writeStudy(t, "", withLoad)

	expectRefusal(t, "validators.NAME.template", "--vary", "template.nodeSelector.disk=ssd,hdd")
}
