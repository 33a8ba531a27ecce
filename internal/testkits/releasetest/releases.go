// Package releasetest provides the files that the programs of each release have written, for tests of
// upgrades. write-fixture.sh creates a fixture. That of a release never changes. Each one contains:
//
//	network.yaml     the manifest
//	.posnet/stored   the directory of the stopped network
//	reported/        what the release reported about the chain
//	proof.json       a proof of a record
//
// The basic fixture has the name of its release. In its network, alice is a quorum without bob. From f1d728b on,
// it also contains:
//
//	snapshot.yaml    the accounts
//	config/          the key store with the key "mine"
//
// From 5d71f238 on, there are two more kinds. RELEASE-data has one validator, records with data, and a stored
// segment of the index. RELEASE-staking has pending, bonded, exiting and unbonding tokens. Its quorum needs alice
// and bob; carol is jailed, and dave is banned. It also contains:
//
//	snapshot.yaml        the accounts
//	restored.yaml        the manifest of a network that starts from them
//	trusted-block.txt    HEIGHT:HASH of a block
//	trusted-proof.json   a proof that starts at this block
//
// From 2f694022 on, staking has protocol version 3, and nodes store events. In RELEASE-waiting, dave is slashed, and a
// deposit of dev1 waits until carol signs again. Its quorum needs alice and bob. It also contains the last two files.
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

// Unpack writes a fixture, such as "f1d728b" or "5d71f238-data", to a temporary directory and returns its path.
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
