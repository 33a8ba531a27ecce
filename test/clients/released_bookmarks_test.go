package clients_test

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
)

// releasedBookmark was written by a client of a release. That client has resumed at the next item.
type releasedBookmark struct {
	Client, Topic, Bookmark string
	NextHeight              uint64
	NextIndex               uint32
}

// Each client reads the bookmarks of all clients. The reverted chain had its items at the same positions.
func resumeAtReleasedBookmarks(f *fixture) {
	for _, name := range releasetest.Fixtures(f, "bookmarks") {
		dir := releasetest.Unpack(f, name)
		f.open(f.startStoredNode(filepath.Join(dir, ".posnet", "stored")))

		for _, b := range f.readBookmarks(filepath.Join(dir, "bookmarks.json")) {
			if got := f.expect(committed, resuming(b.Topic, b.Bookmark))[0]; got.Height != b.NextHeight || got.Index != b.NextIndex {
				f.Errorf("%s: got item %d of block %d for %+v", name, got.Index, got.Height, b)
			}
		}

		for _, b := range f.readBookmarks(filepath.Join(dir, "reverted-bookmarks.json")) {
			f.expectFailure("reverted to a checkpoint", resuming(b.Topic, b.Bookmark))
		}
	}
}

func (f *fixture) readBookmarks(path string) (bookmarks []releasedBookmark) {
	text, err := os.ReadFile(path)
	check(f.T, err)
	check(f.T, json.Unmarshal(text, &bookmarks))

	if len(bookmarks) == 0 {
		f.Fatalf("%s has no bookmarks", path)
	}
	return bookmarks
}

// startStoredNode runs alice from the directory of a network on free ports, and returns the address of her API.
func (f *fixture) startStoredNode(dir string) string {
	files := node.Files{
		Genesis: filepath.Join(dir, "genesis.json"),
		Config:  filepath.Join(dir, "alice", "config.json"),
		Keys:    filepath.Join(dir, "alice", "keys.json"),
	}

	stored, err := config.Open(files.Config)
	check(f.T, err)
	c := stored.Config()
	c.Listen = config.Listen{P2P: "127.0.0.1:0", API: "127.0.0.1:0"}
	text, err := json.Marshal(c)
	check(f.T, err)
	check(f.T, os.WriteFile(files.Config, text, 0o600))

	n, err := node.StartFromFiles(f.Context(), files, node.ProcessOptions{Version: release.Version, Log: f.Output()})
	check(f.T, err)
	f.Cleanup(func() { check(f.T, n.Close()) })

	return n.Addresses().API
}
