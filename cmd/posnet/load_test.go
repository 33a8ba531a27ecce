package main

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestLoadReturnsTheTokens(t *testing.T) {
	suitetest.FullOnly(t, "a network for each end of a load")
	t.Parallel()

	const load = "posnet load --from dev0 --rate 20"

	// interruptWhen stops a long load as soon as a command succeeds, and waits for its end.
	interruptWhen := func(condition string) string {
		return load + " --for 1h & until " + condition + "; do sleep 0.2; done; kill $!; wait $!"
	}

	for name, c := range map[string]struct{ rule, line, output string }{
		"at its end": {steadily, load + " --for 300ms", `20000 tokens[^$]*returned 20000`},
		"after a signal": {
			steadily, interruptWhen("posnet history dev0 | grep -q 2000") + " || true", `20000 tokens[^$]*returned 20000`,
		},
		"with a later block": {
			"false", interruptWhen("posnet call pool | grep -q amount") + " || posnet mine 2", `20000 tokens[^$]*returned 0 `,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := newProject(t)
			s.writeNetwork("posnet.yaml", "net", c.rule)
			s.run(upInBackground)

			before := s.run("posnet balance dev0")
			s.prints(c.line, c.output)
			if after := s.run("posnet balance dev0"); after != before {
				t.Errorf("the payer had %s tokens, and has %s", before, after)
			}
		})
	}
}
