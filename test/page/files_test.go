package page_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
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

// releasedFiles returns the files that the nodes of releases serve. Delete one only if the manual does not show it.
func releasedFiles(t *testing.T) []string {
	t.Helper()

	return strings.Fields(string(read(t, "testdata/released-files.txt")))
}

func TestReleasedFilesAreServed(t *testing.T) {
	t.Parallel()

	url := serveFiles(t)
	for _, name := range releasedFiles(t) {
		response, err := http.Get(url + "/" + name)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()

		if response.StatusCode != http.StatusOK {
			t.Errorf("GET /%s: %s", name, response.Status)
		}
	}
}

// The page loads its modules as one file, so no other test runs them one by one.
func TestReleasedModulesRun(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveFiles(t) + "/vendor.js") // any page of the origin

	for _, name := range releasedFiles(t) {
		if path.Ext(name) != ".js" || name == "app.js" { // it needs a network
			continue
		}

		var exports int
		p.must(fmt.Sprintf(`return Object.keys(await import("/%s")).length;`, name), &exports)
		if exports == 0 {
			t.Errorf("%s exports nothing", name)
		}
	}
}
