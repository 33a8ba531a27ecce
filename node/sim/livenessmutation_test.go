package sim

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var isMutated = flag.Bool("mutated", false, "set by TestLivenessMutations for a program with an edited source")

// maxSearchedSeeds ends the search for a defect. The rarest one shows in about one seed of 50.
const maxSearchedSeeds = 500

// livenessMutation is a defect that liveness mode must find in random networks with staking.
type livenessMutation struct {
	protocol uint32 // version 2 lacks the rules against some defects
	grows    bool   // the networks are those of TestGrowth instead
	edit     sourceEdit
	want     string // matches the error
	// firstSeed is where a search from 0 has ended. If a change moves the defect to another seed, the search continues.
	firstSeed uint64
}

// sourceEdit replaces a text in a file, whose path is relative to this package.
type sourceEdit struct{ file, old, new string }

var livenessMutations = map[string]livenessMutation{
	"weights_need_no_confirmation": {protocol: 2, want: "absent validators take the quorum away", firstSeed: 19},
	"proposers_wait_for_all_votes": {protocol: 2, want: "outsiders slow the chain", firstSeed: 3},
	"jail_needs_no_accusers":       {protocol: 2, want: "outsiders have jailed", firstSeed: 291},
	"grace_decides_which_blocks_count": {
		protocol:  2,
		edit:      sourceEdit{"../engine/duties/waitingpolicy.go", "p.attendance.EndGrace(b.Header.Time.Std())", ""},
		want:      "the blocks of outsiders count for the uptime",
		firstSeed: 8,
	},
	"no_timeout_for_skipped_rounds": {
		edit: sourceEdit{"../consensus/round.go", "if highest > c.round &&", "if highest < -1 &&"},
		want: "has committed nothing|has no result",
	},
	"wiped_validators_are_witnesses": {
		grows:     true,
		edit:      sourceEdit{"../signer/rejoin/floorrule.go", "len(r.Awaited(h, configured)) > 0", "false"},
		want:      "a chain that is left behind",
		firstSeed: 7,
	},
	"no_blocks_for_new_validators": {
		grows:     true,
		edit:      sourceEdit{"../ledger/participants.go", "HasNewcomers() bool {", "HasNewcomers() bool { return false;"},
		want:      "although a quorum runs",
		firstSeed: 25,
	},
}

func TestLivenessMutations(t *testing.T) {
	for name, m := range livenessMutations {
		t.Run(name, func(t *testing.T) {
			if m.edit.file == "" || *isMutated {
				t.Logf("found in seed %d", m.search(t))
				return
			}

			suitetest.FullOnly(t, "mutations of the source")
			suitetest.DependOnSources(t)

			seed := m.searchEdited(t)
			if m.shows(seed) {
				t.Errorf("seed %d fails without the edit, too", seed)
			}
			t.Logf("found in seed %d", seed)
		})
	}
}

// shows reports whether this program has the defect in a seed.
func (m livenessMutation) shows(seed uint64) bool {
	s := livenessScenario(seed, true)
	if m.grows {
		s = growthScenario(seed)
	}
	s.Engines.protocol = m.protocol

	err := Run(s, nil).Err
	return err != nil && regexp.MustCompile(m.want).MatchString(err.Error())
}

func (m livenessMutation) search(t *testing.T) uint64 {
	for seed := m.firstSeed; seed < maxSearchedSeeds; seed++ {
		if m.shows(seed) {
			return seed
		}
	}

	t.Fatalf("no seed from %d to %d fails with %q", m.firstSeed, maxSearchedSeeds, m.want)
	return 0
}

// searchEdited compiles this package with the edit, and lets that program search. Only the timeout of this test applies.
func (m livenessMutation) searchEdited(t *testing.T) uint64 {
	out, err := exec.CommandContext(t.Context(), "go", "test", "-overlay", m.edit.overlay(t), "-vet=off", "-count=1",
		"-timeout=0", "-v", "-run", t.Name(), ".", "-mutated").CombinedOutput()

	found := regexp.MustCompile(`found in seed (\d+)`).FindSubmatch(out)
	if err != nil || found == nil {
		t.Fatalf("%v\n%s", err, out)
	}

	seed, _ := strconv.ParseUint(string(found[1]), 10, 64)
	return seed
}

// overlay returns the file for the flag -overlay of the go command.
func (e sourceEdit) overlay(t *testing.T) string {
	source, err := os.ReadFile(e.file)
	if err != nil || strings.Count(string(source), e.old) != 1 {
		t.Fatalf("%s must contain %q once: %v", e.file, e.old, err)
	}

	edited := writeTemp(t, "edited.go", []byte(strings.Replace(string(source), e.old, e.new, 1)))
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {e.file: edited}})
	if err != nil {
		t.Fatal(err)
	}

	return writeTemp(t, "overlay.json", overlay)
}

func writeTemp(t *testing.T, name string, content []byte) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}

	return path
}
