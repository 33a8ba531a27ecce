package network

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// If the user stops a network before its validators have started, its height is unknown.
func TestExitMessageWithoutHeight(t *testing.T) {
	n := &v1alpha1.PosNetwork{}
	if got := exitMessage(n, "posnet up"); strings.Contains(got, "height") {
		t.Errorf("the message is %q", got)
	}
}
