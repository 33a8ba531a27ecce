// writers/bookmarks.sh adds this file to the tests of a release's package test/clients.
package clients_test

import (
	"encoding/json"
	"flag"
	"os"
	"testing"
)

var (
	nodeURL       = flag.String("url", "", "the node whose blocks 1 and 2 have three deposits each")
	bookmarksFile = flag.String("bookmarks", "", "the file that TestWriteBookmarks writes")
)

type storedBookmark struct {
	Client     string `json:"client"`
	Topic      string `json:"topic"`
	Bookmark   string `json:"bookmark"`
	NextHeight uint64 `json:"nextHeight"`
	NextIndex  uint32 `json:"nextIndex"`
}

// Each client stores the bookmark of each item but the last, and that of the end of the first block.
func TestWriteBookmarks(t *testing.T) {
	const items = 6

	var all []storedBookmark
	for _, name := range []string{goClient, javaScript, python} {
		f := &fixture{T: t, adapter: adapters[name](t)}
		f.open(*nodeURL)

		for _, topic := range topics {
			item := f.expect(committed, resuming(topic, ""))[0]

			for range items - 1 {
				next := f.expect(committed, resuming(topic, item.Bookmark))[0]
				all = append(all, storedBookmark{name, topic, item.Bookmark, next.Height, next.Index})

				if next.Height > item.Height {
					end := f.expect(committed, request{Op: "first", Topic: topic, Bookmark: item.Bookmark, EndsAtHeight: true})[0]
					all = append(all, storedBookmark{name, topic, end.Bookmark, next.Height, next.Index})
				}
				item = next
			}
		}
	}

	text, err := json.MarshalIndent(all, "", "  ")
	check(t, err)
	check(t, os.WriteFile(*bookmarksFile, text, 0o600))
}
