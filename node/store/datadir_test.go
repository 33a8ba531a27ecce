package store

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

// newFilledDir returns a closed data directory with some blocks.
func newFilledDir(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	for _, from := range []uint64{1, 26} { // a restart flushes Pebble's log to a table
		data, err := Open(dir, testIdentity, nil)
		if err != nil {
			t.Fatal(err)
		}
		commitUpTo(t, data.Store, from+24)
		signUpTo(t, data.SignState, from+24)
		if err := data.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func copyDir(t *testing.T, from string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// listFileHashes lists the files of a directory with their hashes.
func listFileHashes(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == lockFile {
			return err
		}
		data, err := os.ReadFile(path)
		fmt.Fprintf(&out, "%s %s\n", path, types.SumHash(data))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// A data directory that cannot be used is rejected without changes.
func TestDataDirRejected(t *testing.T) {
	filled := newFilledDir(t)
	for name, c := range map[string]struct {
		spoil func(t *testing.T, dir string) Identity
		want  string // DIR is replaced with the directory
	}{
		"another network": {
			func(*testing.T, string) Identity {
				return Identity{Network: types.Hash{7}, Validator: testIdentity.Validator, Name: "alice"}
			},
			"storage: the data directory DIR belongs to network 01000000, but the genesis file is of network 07000000: " +
				"use the original genesis file, or another directory",
		},
		"another validator": {
			func(*testing.T, string) Identity {
				return Identity{Network: testIdentity.Network, Validator: types.PublicKey{8}, Name: "bob"}
			},
			"storage: the data directory DIR belongs to validator alice (02000000), not bob (08000000): use another directory or delete this one",
		},
		"a newer format": {
			func(t *testing.T, dir string) Identity {
				changeFormatVersion(t, dir, formatVersion, formatVersion+1)
				return testIdentity
			},
			"storage: the data directory DIR has format 6, but this version requires format 5: use the version that created it, or delete the directory",
		},
		"invalid identity file": {
			func(t *testing.T, dir string) Identity {
				write(t, filepath.Join(dir, IdentityFile), "\x00\x01garbage")
				return testIdentity
			},
			"storage: DIR/IDENTITY is not a posnet identity file: restore it, or delete the data directory",
		},
		"identity file of another program": {
			func(t *testing.T, dir string) Identity {
				write(t, filepath.Join(dir, IdentityFile), `{"format": 1}`)
				return testIdentity
			},
			"storage: DIR/IDENTITY is not a posnet identity file: restore it, or delete the data directory",
		},
		"no identity file": {
			func(t *testing.T, dir string) Identity {
				remove(t, dir, IdentityFile)
				return testIdentity
			},
			`storage: DIR is not a posnet data directory and contains other files, such as "`,
		},
		"no chain": {
			func(t *testing.T, dir string) Identity {
				remove(t, dir, chainDir)
				return testIdentity
			},
			"storage: the chain in DIR/chain is missing or incomplete: restore the files, or delete the data directory to resync from other nodes",
		},
		"no manifest marker": {
			func(t *testing.T, dir string) Identity {
				remove(t, dir, "chain/marker.manifest*")
				return testIdentity
			},
			"storage: the chain in DIR/chain is missing or incomplete: restore the files, or delete the data directory to resync from other nodes",
		},
		"no manifest": {
			func(t *testing.T, dir string) Identity {
				remove(t, dir, "chain/MANIFEST*")
				return testIdentity
			},
			"storage: the chain in DIR/chain is corrupt: restore the files, or delete the data directory to resync from other nodes (",
		},
		"an invalid manifest": {
			func(t *testing.T, dir string) Identity {
				overwrite(t, dir, "chain/MANIFEST*", bytes.Repeat([]byte("garbage"), 100))
				return testIdentity
			},
			"storage: the chain in DIR/chain is corrupt: restore the files, or delete the data directory to resync from other nodes (",
		},
		"an empty manifest": {
			func(t *testing.T, dir string) Identity {
				overwrite(t, dir, "chain/MANIFEST*", nil)
				return testIdentity
			},
			"storage: the chain in DIR/chain is corrupt: restore the files, or delete the data directory to resync from other nodes (",
		},
		"no tables": {
			func(t *testing.T, dir string) Identity {
				remove(t, dir, "chain/*.sst")
				return testIdentity
			},
			"storage: the chain in DIR/chain is corrupt: restore the files, or delete the data directory to resync from other nodes (",
		},
		"truncated tables": {
			func(t *testing.T, dir string) Identity {
				overwrite(t, dir, "chain/*.sst", []byte("short"))
				return testIdentity
			},
			"storage: the chain in DIR/chain is corrupt: restore the files, or delete the data directory to resync from other nodes (",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copyDir(t, filled)
			id := c.spoil(t, dir)
			before := listFileHashes(t, dir)
			_, err := Open(dir, id, nil)
			wantError(t, err, strings.ReplaceAll(c.want, "DIR", dir))
			if after := listFileHashes(t, dir); after != before {
				t.Errorf("the files changed from\n%sto\n%s", before, after)
			}
			_, err = Open(dir, id, nil) // the lock was released, and the error is the same
			wantError(t, err, strings.ReplaceAll(c.want, "DIR", dir))
		})
	}
}

func matches(t *testing.T, dir, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	return paths
}

func remove(t *testing.T, dir, pattern string) {
	t.Helper()
	for _, path := range matches(t, dir, pattern) {
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
	}
}

func overwrite(t *testing.T, dir, pattern string, content []byte) {
	t.Helper()
	for _, path := range matches(t, dir, pattern) {
		write(t, path, string(content))
	}
}

func TestForeignDir(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "thesis.txt"), "years of work")
	before := listFileHashes(t, dir)
	_, err := Open(dir, testIdentity, nil)
	wantError(t, err, "storage: "+dir+` is not a posnet data directory and contains other files, such as "thesis.txt": use an empty or new directory`)
	if after := listFileHashes(t, dir); after != before {
		t.Errorf("the directory changed from\n%sto\n%s", before, after)
	}
}

func TestDataDirIsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "data")
	write(t, path, "")
	_, err := Open(path, testIdentity, nil)
	wantError(t, err, "storage: "+path+" is a file: the data directory must be a directory")
	_, err = Open(filepath.Join(path, "below"), testIdentity, nil)
	wantError(t, err, "storage: cannot create the data directory", path)
}

func TestDataDirInUse(t *testing.T) {
	dir := t.TempDir()
	data := openTest(t, dir)
	_, err := Open(dir, testIdentity, nil)
	wantError(t, err, "storage: the data directory "+dir+" is in use by another node: stop it or use another directory")
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	_, err = Open(link, testIdentity, nil)
	wantError(t, err, "in use by another node")
	commitUpTo(t, data.Store, 2) // the first process is not affected
	if err := data.Close(); err != nil {
		t.Fatal(err)
	}
	checkContents(t, openTest(t, link).Store, 2)
}

// An interrupted creation of a data directory is completed.
func TestIncompleteDataDir(t *testing.T) {
	for _, leave := range []string{"", lockFile, IdentityFile + tempSuffix, "lost+found"} {
		dir := t.TempDir()
		if leave != "" {
			write(t, filepath.Join(dir, leave), "incompl")
		}
		commitUpTo(t, openTest(t, dir).Store, 1)
	}
	dir := newFilledDir(t)
	path := filepath.Join(dir, IdentityFile)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	write(t, path, strings.Replace(string(data), `"ready": true`, `"ready": false`, 1))
	if !openTest(t, dir).SignState.Uncertain() {
		t.Error("the double-sign state of a directory that was never complete is in use")
	}
}

func TestNameMayChange(t *testing.T) {
	dir := newFilledDir(t)
	id := testIdentity
	id.Name = "another name"
	data, err := Open(dir, id, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer data.Close()
	checkContents(t, data.Store, 50)
}

// changeFormatVersion changes the format in the identity file.
func changeFormatVersion(t *testing.T, dir string, from, to int) {
	t.Helper()
	path := filepath.Join(dir, IdentityFile)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	now := strings.Replace(string(data), fmt.Sprintf(`"format": %d`, from), fmt.Sprintf(`"format": %d`, to), 1)
	if now == string(data) {
		t.Fatalf("the identity file does not have format %d: %s", from, data)
	}
	write(t, path, now)
}
