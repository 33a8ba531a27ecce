package page_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/posnet/posnet/node/web"
)

// serveFiles serves the files of the page without a network, and returns their URL.
func serveFiles(t *testing.T) string {
	t.Helper()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name := r.URL.Path[1:]; web.Has(name) {
			web.Serve(w, r, name)
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)

	return server.URL
}

// serveModules serves the sources of the page, whose modules a node serves only as one file, and returns their URL.
func serveModules(t *testing.T) string {
	t.Helper()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dir := "../../node/web/page"
		if _, err := os.Stat(dir + r.URL.Path); err != nil {
			dir = "../../node/web/client"
		}
		http.ServeFile(w, r, dir+r.URL.Path)
	}))
	t.Cleanup(server.Close)

	return server.URL
}
