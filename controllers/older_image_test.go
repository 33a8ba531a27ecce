package controllers_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestOlderImageGetsVersion2(t *testing.T) {
	suitetest.FullOnly(t, "upgrade from a release")
	t.Parallel()
	r := newTestEnv(t)
	const spec = twoValidators + idleBuilder + "  staking: {}\n"

	r.apply("older", spec+"  image: posnet/posnet:0.1.0\n")
	r.apply("newer", spec+"  image: posnet/posnet:0.2.0\n")

	for name, want := range map[string]int32{"older": 2, "newer": 3} {
		if n := r.awaitReady(name); n.Status.ProtocolVersion != want || n.Spec.ProtocolVersion != 0 {
			t.Errorf("%s has version %d, want %d; its spec has %d", name, n.Status.ProtocolVersion, want, n.Spec.ProtocolVersion)
		}
	}
}
