package errdefs

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestKindOf(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		want Kind
	}{
		"nil":          {nil, Internal},
		"without kind": {io.EOF, Internal},
		"formatted":    {NotFound.Errorf("no block %d", 7), NotFound},
		"wrapped":      {fmt.Errorf("query: %w", Unavailable.Wrap(io.EOF)), Unavailable},
		"twice":        {Pruned.Wrap(NotFound.Wrap(io.EOF)), Pruned},
	} {
		if got := KindOf(c.err); got != c.want {
			t.Errorf("%s: kind %d, want %d", name, got, c.want)
		}
	}
	err := PermissionDenied.Errorf("field %s: %w", "amount", io.EOF)
	if err.Error() != "field amount: EOF" || !errors.Is(err, io.EOF) {
		t.Errorf("got %q", err)
	}
}
