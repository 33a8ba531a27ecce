package fault

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/control/livefault"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// checkedTarget has only the method Check.
type checkedTarget struct {
	livefault.Target
	harm string
	err  error
}

func (t checkedTarget) Check(context.Context, string) (string, error) { return t.harm, t.err }

func TestConfirm(t *testing.T) {
	harmful := checkedTarget{harm: "wipe deletes the blocks"}

	for name, tt := range map[string]struct {
		target    checkedTarget
		input     string
		isAllowed bool
	}{
		"no harm":             {checkedTarget{}, "", true},
		"y":                   {harmful, "y\n", true},
		"yes, in any case":    {harmful, " Yes\r\n", true},
		"no":                  {harmful, "n\n", false},
		"only Enter":          {harmful, "\n", false},
		"the input ends":      {harmful, "", false},
		"another word":        {harmful, "yet\n", false},
		"the harm is unknown": {checkedTarget{err: errors.New("no response")}, "y\n", false},
	} {
		cmd := &cobra.Command{}
		cmd.SetContext(t.Context())
		cmd.SetIn(strings.NewReader(tt.input))
		cmd.SetErr(io.Discard)

		if err := confirm(cmd, tt.target, "wipe dave"); (err == nil) != tt.isAllowed {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
