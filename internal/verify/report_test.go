package verify_test

import (
	"bytes"
	"encoding/xml"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/rpc/message"
)

var keep = flag.String("keep", "", "write the report of TestReport to NAME.txt and NAME.svg")

// verified returns the report of a valid chain.
func verified(t *testing.T, blocks int) *verify.Report {
	t.Helper()
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 100, "bob": 50, "carol": 30, "dave": 15, "erin": 5}, "anna"))
	for height := 1; height <= blocks; height++ {
		if height == blocks/2 {
			c.Add(c.Stake("erin", 40))
			continue
		}
		c.Add(c.Transfer("anna", "ben", 1))
	}
	dir := filepath.Join(t.TempDir(), "data")
	if err := c.WriteDataDir(dir); err != nil {
		t.Fatal(err)
	}
	f, err := source.OpenDataDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := verify.Run(t.Context(), c.Genesis, []source.Source{f}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// The report of a valid chain has the text and the picture.
func TestReport(t *testing.T) {
	r := verified(t, 300)
	var text bytes.Buffer
	if err := r.Text(&text); err != nil || !r.Sound || !strings.Contains(text.String(), "fair over 300 draws") {
		t.Errorf("%v\n%s", err, text.String())
	}
	svg := picture(t, r)
	for _, want := range []string{"alice", "erin", "Kolmogorov-Smirnov", "serial correlation", "expected by stake"} {
		if !strings.Contains(svg, want) {
			t.Errorf("the picture does not contain %q", want)
		}
	}
	if *keep != "" {
		for name, data := range map[string]string{".txt": text.String(), ".svg": svg} {
			if err := os.WriteFile(*keep+name, []byte(data), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// picture returns the picture of a report, which must be well-formed XML.
func picture(t *testing.T, r *verify.Report) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "draws.svg")
	if err := r.Picture(path); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(bytes.NewReader(data)); err == nil; {
		_, err = d.Token()
	}
	if err != io.EOF || bytes.Contains(data, []byte("NaN")) || bytes.Contains(data, []byte("Inf")) {
		t.Errorf("invalid picture: %v\n%s", err, data)
	}
	return string(data)
}

// newDataDir returns a data directory with some blocks of a chain, without those below a height.
func newDataDir(t *testing.T, made *testchain.Chain, blocks int, below uint64) *source.DataDir {
	t.Helper()
	short := *made
	short.Blocks = made.Blocks[:blocks]
	dir := filepath.Join(t.TempDir(), "data")
	if err := short.WriteDataDir(dir); err != nil {
		t.Fatal(err)
	}
	if err := short.Prune(dir, below); err != nil {
		t.Fatal(err)
	}
	f, err := source.OpenDataDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

// The report says which chains have no height in common with the longest one.
func TestNoOverlap(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	longest := newDataDir(t, made, 40, 30)
	r, err := verify.Run(t.Context(), made.Genesis, []source.Source{newDataDir(t, made, 20, 1), longest, newDataDir(t, made, 19, 5)}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := r.Text(&text); err != nil || !r.Sound || r.Complete {
		t.Errorf("sound %v, complete %v, %v", r.Sound, r.Complete, err)
	}
	for i, c := range r.Chains[1:] {
		if last := len(c.Unverified) - 1; last < 0 || !strings.Contains(c.Unverified[last], longest.Label()) {
			t.Errorf("chain %d: the report does not say that it has no common height: %q", i+1, c.Unverified)
		}
	}
	if want := "blocks       20 sound: hashes"; !strings.Contains(text.String(), want) {
		t.Errorf("no %q in\n%s", want, text.String())
	}
}

// The report is correct if the validators of the first block cannot be verified.
func TestNoValidBlocks(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	b := made.Blocks[6].Clone() // changes the validators
	b.Certificate.Signatures = b.Certificate.Signatures[:1]
	made.Blocks[6] = b
	r, err := verify.Run(t.Context(), made.Genesis, []source.Source{newDataDir(t, made, 40, 30)}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	c := r.Chains[0]
	if r.Sound || r.Complete || c.From != 30 || c.Height != 29 || c.Blocks != 0 || c.ProvenBy != "" || len(c.Unverified) == 0 {
		t.Errorf("sound %v, complete %v, %+v", r.Sound, r.Complete, c)
	}
}

// The charts can be drawn for chains with few or no blocks.
func TestShortChains(t *testing.T) {
	for _, blocks := range []int{0, 1, 2} {
		picture(t, verified(t, blocks))
	}
}

func TestCheckPicture(t *testing.T) {
	if err := verify.CheckPicture("draws.gif"); err == nil || err.Error() != `picture file "draws.gif": the name must end in .svg` {
		t.Errorf("%v", err)
	}
}

// The range belongs to the stake, so it stays where it is when the result changes, and an unfair result leaves it.
func TestRangeOfLuck(t *testing.T) {
	r := verified(t, 4)
	bar := regexp.MustCompile(`<polyline points="[^"]*"`)
	bars := map[string]bool{}

	for observed, want := range map[uint64]string{6: "7 to 24 !", 7: "7 to 24 0", 24: "7 to 24 0", 25: "7 to 24 !"} {
		// Of 50 draws with a chance of 0.3, 0.25 % have at most 6 hits, and 0.24 % at least 25.
		r.Fairness.Participants = []message.ParticipantStats{
			{Name: "alice", Heights: 50, Expected: 15, Observed: observed},
			{Name: "bob", Heights: 50, Expected: 50, Observed: 50},
		}

		var text bytes.Buffer
		if err := r.Text(&text); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(strings.Fields(text.String()), " "); !strings.Contains(got, want) || !strings.Contains(got, "50 to 50 0") {
			t.Errorf("with %d draws, the report lacks %q or the range of bob:\n%s", observed, want, text.String())
		}

		bars[bar.FindString(picture(t, r))] = true
	}

	if len(bars) != 1 {
		t.Errorf("the bar follows the result: %v", bars)
	}
}
