package webhook

import (
	"net/http"

	crwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"
)

// largeRequestBytes is more than the old and the new object of an ordinary network with 100 validators.
const largeRequestBytes = 256 << 10

// limitedServer handles one large request at a time. An object must be decoded before it can be refused, and one of
// 3 MiB can then take over 100 MiB. Small requests never wait, so that one tenant does not delay the others.
type limitedServer struct {
	crwebhook.Server
	largeRequest chan struct{} // has an item while one is handled
}

// Register implements crwebhook.Server.
func (s limitedServer) Register(path string, next http.Handler) {
	s.Server.Register(path, s.limit(next))
}

func (s limitedServer) limit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isSmall := r.ContentLength >= 0 && r.ContentLength < largeRequestBytes; isSmall {
			next.ServeHTTP(w, r)
			return
		}

		select {
		case s.largeRequest <- struct{}{}:
			defer func() { <-s.largeRequest }()
			next.ServeHTTP(w, r)
		case <-r.Context().Done(): // the API server has given up, and applies its failure policy
		}
	})
}
