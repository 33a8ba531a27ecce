package nodestatus_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestHasTooFewDraws(t *testing.T) {
	for _, tt := range []struct {
		audit message.Fairness
		want  bool
	}{
		{message.Fairness{Fair: true, Draws: nodestatus.MinDraws - 1}, true},
		{message.Fairness{Fair: true, Draws: nodestatus.MinDraws}, false},
		{message.Fairness{Fair: false, Draws: 1}, false},
	} {
		if got := nodestatus.HasTooFewDraws(tt.audit); got != tt.want {
			t.Errorf("%d draws, fair is %v: got %v", tt.audit.Draws, tt.audit.Fair, got)
		}
	}
}

func TestPageNeedsAsManyDraws(t *testing.T) {
	source, err := os.ReadFile("../../web/page/winners.js")
	if err != nil {
		t.Fatal(err)
	}

	if want := fmt.Sprintf("const minDraws = %d;", nodestatus.MinDraws); !strings.Contains(string(source), want) {
		t.Errorf("winners.js lacks %q", want)
	}
}
