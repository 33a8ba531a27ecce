package clock

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSystem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Clock = System{}
		start, calls := c.Now(), make(chan time.Time, 2)
		c.AfterFunc(time.Minute, func() { calls <- c.Now() })
		stopped := c.AfterFunc(time.Minute, func() { t.Error("a stopped timer fired") })
		if !stopped.Stop() || stopped.Stop() {
			t.Error("Stop must report once that the call was pending")
		}
		if at := <-calls; !at.Equal(start.Add(time.Minute)) {
			t.Errorf("the call came after %v", at.Sub(start))
		}
	})
}
