package topology_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The setting adds one line to the config of each node with a metrics port, and changes no other file.
func TestPprof(t *testing.T) {
	files := func(inSpec, inInput bool) string {
		in := input(spec(func(s *v1alpha1.PosNetworkSpec) {
			s.Validators[0].Replicas = ptr[int32](3)
			s.Pprof = inSpec
		}))
		in.Pprof = inInput

		for _, name := range []string{"alice", "alice-1"} {
			host := in.HostConfigs[name]
			host.Listen.Metrics = ":9464"
			in.HostConfigs[name] = host
		}

		return encode(t, in)
	}

	off := files(false, false)
	if strings.Contains(off, "pprof") {
		t.Errorf("older nodes reject the field:\n%s", off)
	}

	const line = ",\n  \"pprof\": true"
	for _, on := range []string{files(true, false), files(false, true), files(true, true)} {
		if strings.Count(on, line) != 2 || strings.ReplaceAll(on, line, "") != off {
			t.Errorf("with pprof:\n%s\nwithout:\n%s", on, off)
		}
	}
}
