package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
)

// The chain may continue without a node that is cut off. A halted chain has no newer blocks anywhere.
func TestCutOffNodeIsOutdatedUnlikeAHaltedChain(t *testing.T) {
	isolated := startNetwork(t, "pool.size >= 1")
	mustRun(t, isolated, "send --from dev0 --to dev1 5")
	isolateAlice := func() string { // before each command, because a fault expires
		faults := message.Faults{
			Test: "isolate", Disconnect: isolated.Design.Names()[1:], Duration: message.MaxFaultDuration,
			Notices: []message.FaultNotice{{Fault: "disconnect alice", Until: message.Timestamp(time.Now().Add(time.Hour).UnixNano())}},
		}
		_, err := isolated.Nodes[0].Dial().SetFaults(t.Context(), isolated.Design.Authority, faults)
		must(t, err)

		return awaitHalt(t, isolated, message.HaltCutOff)
	}

	halted := startNetwork(t, "pool.size >= 1")
	mustRun(t, halted, "send --from dev0 --to dev1 5")
	halted.Nodes[2].Stop()
	halted.Nodes[3].Stop()

	haltedURL := awaitHalt(t, halted, message.HaltNoQuorum)
	dir := isolate(t)

	for line, want := range map[string]struct {
		code      int
		hasResult bool
	}{
		"balance dev0":  {usage.ExitUnknown, true},
		"history dev0":  {usage.ExitUnknown, true},
		"events":        {usage.ExitUnknown, true},
		"snapshot save": {usage.ExitUnknown, false},
		"block 1":       {0, true},
	} {
		out, err := posnet(t.Context(), strings.Fields(line+" --url "+isolateAlice())...)
		if (err == nil) != (want.code == 0) || (err != nil && usage.ExitCode(err) != want.code) || (out != "") != want.hasResult {
			t.Errorf("%s, cut off: want %+v, got %q and the error %v", line, want, out, err)
		}
		if out, err := posnet(t.Context(), strings.Fields(line+" --url "+haltedURL)...); err != nil || out == "" {
			t.Errorf("%s, halted: got %q and the error %v", line, out, err)
		}
	}

	// The copy cannot start, but has its files by then.
	fork := func(url string, n *inprocess.Network) (hasCopied bool, err error) {
		_, err = posnet(t.Context(), "fork", url, "--network", n.Genesis.Network().String(), "--api-port=-1")
		files, _ := os.ReadDir(dir)
		return len(files) > 0, err
	}
	if hasCopied, err := fork(isolateAlice(), isolated); hasCopied || usage.ExitCode(err) != usage.ExitUnknown {
		t.Errorf("fork, cut off: has copied: %t, with the error %v", hasCopied, err)
	}
	if hasCopied, err := fork(haltedURL, halted); !hasCopied {
		t.Errorf("fork, halted: %v", err)
	}
}

// awaitHalt returns the address of the first node once it reports a halt. Only its API takes faults into account.
func awaitHalt(t *testing.T, n *inprocess.Network, reason message.HaltReason) string {
	t.Helper()

	c := n.Nodes[0].Dial()
	await.NoError(t, "the node reports "+string(reason), func() error {
		s, err := c.Status(t.Context())
		if err == nil && (s.Halt == nil || s.Halt.Reason != reason) {
			err = fmt.Errorf("the halt is %+v", s.Halt)
		}
		return err
	})
	return n.Nodes[0].Addresses().API
}
