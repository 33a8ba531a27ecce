package fairness

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/chaintest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
)

// failingHistory cannot read the metadata of one height.
type failingHistory struct {
	History
	height uint64
}

func (h failingHistory) BlockMeta(height uint64) (blockmeta.BlockMeta, error) {
	if height == h.height {
		return blockmeta.BlockMeta{}, errors.New("damaged")
	}
	return h.History.BlockMeta(height)
}

// The auditor follows the chain, and starts again after a state sync.
func TestAuditor(t *testing.T) {
	blocks := testchain.FeatureChain()
	c := chaintest.Open(t, blocks.Genesis)
	a := NewAuditor(c, slog.New(slog.DiscardHandler))
	for _, b := range blocks.Blocks {
		chaintest.Commit(t, c, b)
		if !a.AuditNext() || a.AuditNext() {
			t.Fatalf("after block %d not exactly one height is audited", b.Header.Height)
		}
		if report, first := a.Report(); report.Draws != b.Header.Height || first != 1 || a.FirstNeededHeight() != b.Header.Height+1 {
			t.Fatalf("after block %d: %d draws from height %d", b.Header.Height, report.Draws, first)
		}
	}
	a.Reset(11)
	for a.AuditNext() {
	}
	if report, first := a.Report(); first != 11 || report.Draws != uint64(len(blocks.Blocks)-10) {
		t.Errorf("after a reset: %d draws from height %d", report.Draws, first)
	}
}

// An audit that fails is logged once, and does not keep blocks from being pruned.
func TestAuditFailure(t *testing.T) {
	blocks := testchain.TransferChain(5, 1)
	c := chaintest.Open(t, blocks.Genesis)
	chaintest.Commit(t, c, blocks.Blocks...)
	var log bytes.Buffer
	a := NewAuditor(failingHistory{c, 3}, slog.New(slog.NewTextHandler(&log, nil)))
	for range 10 {
		a.AuditNext()
	}
	if report, _ := a.Report(); report.Draws != 2 || strings.Count(log.String(), "\n") != 1 || a.FirstNeededHeight() != 5 {
		t.Errorf("%d draws, the first needed height is %d, the log: %s", report.Draws, a.FirstNeededHeight(), log.String())
	}
}

// No count falls while the audit starts again, and a failure among the older draws does not end it.
func TestExtend(t *testing.T) {
	const head, first = 10, 6
	blocks := testchain.TransferChain(head+1, 1)

	for damaged, wantFirst := range map[uint64]uint64{0: 2, 4: first} {
		c := chaintest.Open(t, blocks.Genesis)
		chaintest.Commit(t, c, blocks.Blocks[:head]...)
		a := NewAuditor(failingHistory{c, damaged}, slog.New(slog.DiscardHandler))
		a.Reset(first)
		for a.AuditNext() {
		}

		a.Extend(2)
		if a.FirstNeededHeight() != 2 {
			t.Errorf("the blocks may be pruned up to %d", a.FirstNeededHeight())
		}
		chaintest.Commit(t, c, blocks.Blocks[head])
		for a.AuditNext() {
			if report, from := a.Report(); from+report.Draws <= head {
				t.Fatalf("the audit has only %d draws from height %d", report.Draws, from)
			}
		}

		if report, from := a.Report(); from != wantFirst || from+report.Draws != head+2 {
			t.Errorf("with block %d damaged: %d draws from height %d", damaged, report.Draws, from)
		}
	}
}
