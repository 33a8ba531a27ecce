package memory

import (
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// The release has finished the test "run" of an experiment, and has stopped during the second step of the test "running".
func TestTestsAndRegionsOfReleaseContinue(t *testing.T) {
	releasetest.Run(t, "experiment", func(t *testing.T, fixture string) {
		c := newReleasedCluster(t, fixture)
		finished := get(c, "run", &v1alpha1.PosTest{}).Status
		interrupted := get(c, "running", &v1alpha1.PosTest{}).Status
		regions := c.regions()

		c.clock.SetTime(interrupted.Network.Time.Add(time.Second))
		c.deliverLinks()
		c.reconcile()
		c.wantDeletedSoon()
		c.wantDeletedSoon()

		c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
		if got := c.regions(); got.Nodes["dave"] != "lab" || !reflect.DeepEqual(got, regions) {
			t.Errorf("the regions are %+v, and the release wrote %+v", got, regions)
		}

		continued := get(c, "running", &v1alpha1.PosTest{}).Status
		if continued.Verdict != v1alpha1.VerdictPassed || !reflect.DeepEqual(continued.Steps[0], interrupted.Steps[0]) {
			t.Errorf("the running test has the status\n%+v\nand the release left\n%+v", continued, interrupted)
		}
		if got := get(c, "run", &v1alpha1.PosTest{}).Status; !reflect.DeepEqual(got, finished) {
			t.Errorf("the finished test has the status\n%+v\nand the release left\n%+v", got, finished)
		}

		c.clock.SetTime(finished.CompletionTime.Add(15 * time.Minute))
		c.expire(c.client, "run")
		c.wantDeleted("run")
	})
}
