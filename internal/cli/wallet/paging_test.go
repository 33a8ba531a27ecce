package wallet

import (
	"errors"
	"testing"
)

func TestJoinPages(t *testing.T) {
	errLost := errors.New("the connection is lost")

	// The cursor is the rest of the list, of which a page has at most two letters.
	fetch := func(limit int, cursor string) ([]byte, string, error) {
		if cursor == "!" {
			return nil, "", errLost
		}

		n := min(2, limit, len(cursor))
		return []byte(cursor[:n]), cursor[n:], nil
	}

	for _, tt := range []struct {
		limit      int
		list, want string
	}{{3, "abcde", "abc"}, {4, "abcd!", "abcd"}, {9, "abcde", "abcde"}, {9, "", ""}} {
		if got, err := joinPages(tt.limit, tt.list, fetch); err != nil || got == nil || string(got) != tt.want {
			t.Errorf("%d of %q: got %q, %v", tt.limit, tt.list, got, err)
		}
	}

	if _, err := joinPages(9, "ab!", fetch); !errors.Is(err, errLost) {
		t.Errorf("a later page fails: got the error %v", err)
	}
}
