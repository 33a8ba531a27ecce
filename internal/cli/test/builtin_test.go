package test

import (
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
)

func TestBuiltInTestIsTheSampleOnTheNetworkDev(t *testing.T) {
	c, err := readBuiltInTest()
	if err != nil {
		t.Fatal(err)
	}
	objects, err := manifest.LoadObjects([]string{"../../../config/samples/" + builtInFile, "../../../config/samples/dev.yaml"})
	if err != nil {
		t.Fatal(err)
	}

	if want := objects.Tests[0].Spec; !reflect.DeepEqual(c.test.Spec, want) {
		t.Errorf("the test is %+v, but that of the file is %+v", c.test.Spec, want)
	}

	dev := objects.Networks[1].Spec
	dev.Storage = c.network.Spec.Storage // only a cluster has volumes
	if !reflect.DeepEqual(c.network.Spec, dev) {
		t.Errorf("the network is %+v, but dev is %+v", c.network.Spec, dev)
	}

	var total time.Duration
	for _, s := range c.test.Spec.Steps {
		total += s.For.Duration
	}
	if total > 40*time.Second {
		t.Errorf("the steps take %v, which is more than the help says", total)
	}
}
