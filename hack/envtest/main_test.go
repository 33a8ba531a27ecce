package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha512"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	script  = "../control-plane.sh"
	version = "v1.34.1"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func output(t *testing.T, program string, args ...string) string {
	t.Helper()

	out, err := exec.CommandContext(t.Context(), program, args...).Output()
	check(t, err)
	return strings.TrimSpace(string(out))
}

// newArchive returns an archive like that of envtest. read returns the content of a program.
func newArchive(t *testing.T, read func(name string) []byte) []byte {
	t.Helper()

	files := fstest.MapFS{}
	for _, name := range []string{"kube-apiserver", "etcd"} {
		files["controller-tools/envtest/"+name] = &fstest.MapFile{Data: read(name), Mode: 0o755}
	}

	var archive bytes.Buffer
	compressed, err := gzip.NewWriterLevel(&archive, gzip.NoCompression)
	check(t, err)
	w := tar.NewWriter(compressed)
	check(t, errors.Join(w.AddFS(files), w.Close(), compressed.Close()))
	return archive.Bytes()
}

// mirror serves an index with the hash of one archive, and the bytes of another.
func mirror(listed, served []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/archive" {
			w.Write(served)
			return
		}

		fmt.Fprintf(w, `releases: {%s: {envtest-%[1]s-%s-%s.tar.gz: {hash: "%x", selfLink: "http://%s/archive"}}}`,
			version, runtime.GOOS, runtime.GOARCH, sha512.Sum512(listed), r.Host)
	}
}

// host has Go's caches, but no control plane. Its micromamba fails, and so does a build of Kubernetes.
type host struct {
	home string
	env  []string
}

func newHost(t *testing.T, indexURL string) host {
	t.Helper()
	suitetest.DependOnSources(t, "hack")

	if _, err := os.Stat("/usr/bin/kube-apiserver"); err == nil {
		t.Skip("the script would find the API server of the system")
	}

	home := t.TempDir()
	goProgram := filepath.Join(output(t, "go", "env", "GOROOT"), "bin", "go")
	check(t, os.CopyFS(home, fstest.MapFS{
		"bin/micromamba": {Data: []byte("#!/bin/sh\nexit 1\n"), Mode: 0o755},
		"bin/go":         {Data: []byte("#!/bin/sh\n[ \"$1\" != build ] && exec '" + goProgram + "' \"$@\"\n"), Mode: 0o755},
	}))

	h := host{home: home, env: []string{"HOME=" + home, "PATH=" + home + "/bin:/usr/bin:/bin", "ENVTEST_INDEX_URL=" + indexURL}}
	h.env = append(h.env, "GOPROXY=off", suitetest.OwnerVariable+"="+os.Getenv(suitetest.OwnerVariable))
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOFLAGS", "CGO_ENABLED"} {
		h.env = append(h.env, name+"="+output(t, "go", "env", name))
	}

	// Go's telemetry would write to the directory after the test.
	off := exec.CommandContext(t.Context(), goProgram, "telemetry", "off")
	off.Env = h.env
	check(t, off.Run())
	return h
}

// findAPIServer runs the script.
func (h host) findAPIServer(t *testing.T) (path, messages string, err error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "bash", script, "kube-apiserver", "etcd")
	cmd.Env = h.env
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	path, _, _ = strings.Cut(string(out), "\n")
	return path, stderr.String(), err
}

func TestDownloadIsUsedAndKept(t *testing.T) {
	archive := newArchive(t, func(name string) []byte {
		program, err := os.ReadFile(output(t, "bash", script, name))
		check(t, err)
		return program
	})
	server := httptest.NewServer(mirror(archive, archive))
	defer server.Close()
	h := newHost(t, server.URL)

	path, messages, err := h.findAPIServer(t)
	if err != nil || !strings.HasPrefix(path, h.home) || strings.Contains(messages, "conda-forge") {
		t.Fatalf("got %q and %v:\n%s", path, err, messages)
	}
	if got := output(t, path, "--version"); !strings.HasPrefix(got, "Kubernetes v") {
		t.Errorf("the version of %s is %q", path, got)
	}

	server.Close()
	if again, messages, err := h.findAPIServer(t); err != nil || again != path || messages != "" {
		t.Errorf("without the server, got %q and %v:\n%s", again, err, messages)
	}
}

func TestFailedDownloadFallsBack(t *testing.T) {
	broken := newArchive(t, func(string) []byte { return []byte("no program") })

	for name, c := range map[string]struct {
		server http.HandlerFunc
		cause  string
	}{
		"no index":       {http.NotFound, "404"},
		"silent server":  {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, "timeout"},
		"wrong checksum": {mirror(broken, broken[1:]), "checksum mismatch"},
		"broken program": {mirror(broken, broken), "unable to start"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(c.server)
			defer server.Close()

			path, messages, err := newHost(t, server.URL).findAPIServer(t)

			order := regexp.MustCompile("(?s)downloading.*conda-forge.*building kube-apiserver.*" + c.cause + ".*conda-forge did not provide")
			if err == nil || path != "" || !order.MatchString(messages) {
				t.Errorf("got %q and %v, want an error and %s in:\n%s", path, err, order, messages)
			}
		})
	}
}

func TestFallbackThatSucceedsShowsNoError(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()

	const micromamba = `#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && cp "$0" "$2/bin/kube-apiserver" && cp "$0" "$2/bin/etcd"
`
	h := newHost(t, server.URL)
	check(t, os.WriteFile(filepath.Join(h.home, "bin/micromamba"), []byte(micromamba), 0o755))

	path, messages, err := h.findAPIServer(t)
	if err != nil || !strings.HasPrefix(path, h.home) || regexp.MustCompile(`404|exit status`).MatchString(messages) {
		t.Errorf("got %q and %v:\n%s", path, err, messages)
	}
}
