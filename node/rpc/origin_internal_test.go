package rpc

import (
	"net/http"
	"testing"
)

// posnet up --host NAME reaches its nodes by that name, which need not be an allowed host.
func TestListenNameIsServed(t *testing.T) {
	s := Server{options: Options{AllowedHosts: []string{"app.example"}, ListenName: "Lab.example"}}

	for host, isServed := range map[string]bool{"lab.example:9000": true, "site.example:9000": false} {
		if refusal := s.checkOrigin(&http.Request{Host: host}); (refusal == nil) != isServed {
			t.Errorf("%s: got %v", host, refusal)
		}
	}
}
