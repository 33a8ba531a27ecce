package client_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
)

func TestDefaultURLs(t *testing.T) {
	for _, tt := range []struct{ url, urls, want string }{
		{"", "", client.DefaultURL},
		{"a", "", "a"},
		{"", "a,b,", "a b"},
		{"a", "a,b", "a b"},
		{"b", "a,b,c", "b c a"},
		{"other", "a,b", "other"},
	} {
		t.Setenv("POSNET_URL", tt.url)
		t.Setenv("POSNET_URLS", tt.urls)

		if got := strings.Join(client.DefaultURLs(), " "); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}
