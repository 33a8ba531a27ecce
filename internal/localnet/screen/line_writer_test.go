package screen

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// testWinner returns a block with a time relative to startTime.
func testWinner(height uint64, after time.Duration, records uint32) message.Winner {
	return message.Winner{
		Height: height, Validator: "bob", Key: types.PublicKey{0xab}, Hash: types.SumHash([]byte{byte(height)}), Records: records,
		Time: message.Timestamp(types.TimeOf(startTime.Add(after))),
	}
}

func TestLineWriter(t *testing.T) {
	var out, errs strings.Builder
	p := NewLineWriter("./.posnet/alpha", &out, &errs)
	show := func(after time.Duration, degraded bool, news ...message.Winner) {
		t.Helper()
		s := quickstart(0)
		s.Time, s.NewBlocks = startTime.Add(after), news
		if degraded {
			s.Status.Conditions = []metav1.Condition{{
				Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Message: "bob is offline",
				LastTransitionTime: metav1.NewTime(startTime.Add(time.Second)),
			}}
		}
		if err := p.Show(s); err != nil {
			t.Fatal(err)
		}
	}
	guest := testWinner(3, 3500*time.Millisecond, 1)
	guest.Guest, guest.Round = true, 2
	show(0, false)
	show(time.Second, true, testWinner(1, time.Second, 0), testWinner(2, 2200*time.Millisecond, 3))
	show(2*time.Second, true)
	show(4*time.Second, true, guest)
	show(5*time.Second, true)
	show(6*time.Second, false)
	p.Warn(logs.Warning{Node: "carol", Time: startTime, Text: "cannot reach bob"})
	p.Warn(logs.Warning{Node: "carol", Time: startTime, Error: true, Text: "disk full"})

	checkGolden(t, "testdata/plain.txt", out.String())
	want := "03:04:05  warning  carol: cannot reach bob\n03:04:05  error  carol: disk full\n"
	if errs.String() != want {
		t.Errorf("warnings\n%s\nwant\n%s", errs.String(), want)
	}
}

// TestLineWriterExistingChain checks the block time of the first block after a restart.
func TestLineWriterExistingChain(t *testing.T) {
	var out strings.Builder
	p := NewLineWriter("./.posnet/alpha", &out, io.Discard)
	s := quickstart(128) // its last block is at 118 s
	if err := p.Show(s); err != nil {
		t.Fatal(err)
	}
	next := quickstart(129)
	next.NewBlocks = []message.Winner{testWinner(129, 120*time.Second, 1)}
	if err := p.Show(next); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Split(out.String(), "\n"); !strings.HasPrefix(lines[len(lines)-2], "height 129  ") || !strings.HasSuffix(lines[len(lines)-2], "  2.0s") {
		t.Errorf("lines\n%s", out.String())
	}
}

func TestLineWriterError(t *testing.T) {
	r, w := io.Pipe()
	r.Close()
	if err := NewLineWriter("./.posnet/alpha", w, io.Discard).Show(quickstart(0)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("error %v, want %v", err, io.ErrClosedPipe)
	}
}
