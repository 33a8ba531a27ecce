package localnet

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
)

// lineRecorder is a writer for tests.
type lineRecorder struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lineRecorder) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lineRecorder) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), text)
}

// TestSavingTheManifest changes the manifest of a running network, as an editor does.
func TestSavingTheManifest(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	path := dir + "/alpha.yaml"
	const start = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha}, spec: {
  builder: {when: "idle >= duration('100ms')", interval: 50ms}, consensus: {minBlockInterval: 50ms}, validators: [{name: a, stake: 5}`
	save := func(text string) {
		t.Helper()
		if err := errors.Join(os.WriteFile(path+"~", []byte(text), 0o600), os.Rename(path+"~", path)); err != nil {
			t.Fatal(err)
		}
	}
	save(start + "]}}")
	file, m, err := manifest.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	out, errs := &lineRecorder{}, &lineRecorder{}
	r := testRunOptions(t, dir, m, 0)
	r.Timeout, r.Out, r.Err, r.File, r.Source = 0, out, errs, file, path
	result := make(chan *v1alpha1.PosNetwork)
	ctx, stop := context.WithCancel(t.Context())
	go func() {
		last, err := Up(ctx, r)
		if err != nil {
			t.Error(err)
		}
		result <- last
	}()
	expect := func(l *lineRecorder, text string) {
		t.Helper()
		waitFor(t, func() bool { return l.count(text) > 0 }, "output of "+text)
	}
	expect(out, "height 2 ")
	save(start)
	expect(errs, "error  alpha: "+path+":")
	save(start + ", {name: b, stake: 2}], ledger: {blockReward: 7}}}")
	expect(errs, "spec.ledger.blockReward was 1 and is now 7: "+
		"revert this, or start a new chain with posnet reset alpha --dir ")
	expect(errs, "; posnet fork URL keeps the accounts; the network is unchanged\n")
	save(start + ", {name: b, stake: 2}]}}")
	expect(errs, "info  alpha: applied "+path)

	c, err := admin.Find(t.Context(), dir, "alpha")
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Stop(t.Context(), "b"); err != nil {
		t.Error(err)
	}
	expect(errs, "info  b: stopped")
	save(start + "], ledger: {blockReward: 7}}}")
	waitFor(t, func() bool { return errs.count("is now 7") == 2 }, "the new manifest is read")
	if err := c.Reset(t.Context(), ""); err != nil {
		t.Error(err)
	}
	waitFor(t, func() bool { return out.count("network alpha  1 validator  stake 5 ") == 2 }, "the new chain is shown")
	stop()
	last := <-result
	if s := last.Spec; *s.Ledger.BlockReward != 7 || len(s.Validators) != 1 || last.Status.TotalStake != 5 {
		t.Errorf("the final network is %+v", last)
	}
	log, err := os.ReadFile(dir + "/alpha/network.log")
	if err != nil || !strings.Contains(string(log), `"msg":"stopped","name":"b"`) || !strings.Contains(string(log), "spec.ledger.blockReward") {
		t.Errorf("the log of the network is %s, error %v", log, err)
	}
}
