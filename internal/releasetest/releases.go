// Package releasetest provides the files that the programs of each release have written, for tests of
// upgrades. write-fixture.sh creates a fixture. That of a release never changes.
//
//	network.yaml     the manifest: alice is a quorum without bob
//	.posnet/stored   the directory of the stopped network
//	reported/        what the release reported about the chain
//	proof.json       a proof of the last record
//	snapshot.yaml    the accounts, from f1d728b on
//	config/          the key store with the key "mine", from f1d728b on
package releasetest

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
)

//go:embed testdata/*.tar.gz
var archives embed.FS

// Unpack writes the fixture of a release to a temporary directory and returns its path.
func Unpack(t testing.TB, release string) string {
	t.Helper()

	dir := t.TempDir()
	if err := unpack(release, dir); err != nil {
		t.Fatalf("fixture of %s: %v", release, err)
	}

	return dir
}

func unpack(release, dir string) error {
	compressed, err := archives.ReadFile("testdata/" + release + ".tar.gz")
	if err != nil {
		return err
	}

	stream, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return err
	}

	archive := tar.NewReader(stream)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		if err := extract(dir, header, archive); err != nil {
			return err
		}
	}
}

func extract(dir string, header *tar.Header, content io.Reader) error {
	if !filepath.IsLocal(header.Name) {
		return fmt.Errorf("%q is outside of the archive", header.Name)
	}

	path := filepath.Join(dir, header.Name)
	mode := header.FileInfo().Mode()
	if mode.IsDir() {
		return os.MkdirAll(path, mode.Perm())
	}

	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}

	return os.WriteFile(path, data, mode.Perm())
}
