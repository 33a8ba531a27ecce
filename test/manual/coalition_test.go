package manual_test

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"testing"

	"github.com/posnet/posnet/node/lottery"
)

// A coalition of validators can influence the lottery by choosing among seeds. These functions compute
// its share of the blocks.
//
// Let k be the number of coalition members at the start of a height's order. If k is 0, an honest
// validator proposes, and the next seed is unpredictable. Otherwise each of the k members can propose,
// and each results in another seed. The coalition can compute all of them in advance, for as long as
// its members are first in the order. It chooses the path with the most consecutive blocks, L. After
// that comes one honest block. So the share is E[L] / (E[L] + 1).

// computedShare returns the share of a coalition among validators of equal stake. The longest path
// has at most n blocks if all k next seeds have paths of at most n-1.
func computedShare(members, validators int) float64 {
	probabilities := make([]float64, members+1) // of each k
	all := 1.0
	for k := range probabilities {
		probabilities[k] = all * float64(validators-members) / float64(validators-k)
		all *= float64(members-k) / float64(validators-k)
	}
	expected, cumulative := 0.0, 0.0 // cumulative: the probability that L is at most n
	for 1-cumulative > 1e-9 {
		next := 0.0
		for k, p := range probabilities {
			next += p * math.Pow(cumulative, float64(k))
		}
		cumulative = next
		expected += 1 - cumulative
	}
	return expected / (expected + 1)
}

// playedShare simulates the coalition with the real draw.
func playedShare(t *testing.T, members, validators, blocks int) float64 {
	list := make([]lottery.Participant, validators)
	for i := range list {
		list[i].Weight = 10
		binary.BigEndian.PutUint32(list[i].ID[:], uint32(i))
	}
	var longest func(seed lottery.Seed, height uint64) (int, lottery.Seed)
	longest = func(seed lottery.Seed, height uint64) (most int, end lottery.Seed) {
		draw, err := lottery.NewDraw(seed, height, list)
		if err != nil {
			t.Fatal(err)
		}
		end = seed
		for place := range uint32(validators) {
			id := draw.Winner(place)
			if binary.BigEndian.Uint32(id[:]) >= uint32(members) {
				break
			}
			next := sha256.Sum256(append(seed[:], id[:]...)) // replaces the output of the VRF proof
			if n, last := longest(next, height+1); n+1 > most {
				most, end = n+1, last
			}
		}
		return most, end
	}
	won, all, seed := 0, 0, lottery.Seed{}
	for all < blocks {
		run, end := longest(seed, uint64(all+1))
		won, all = won+run, all+run+1
		seed = sha256.Sum256(append(end[:], "honest"...))
	}
	return float64(won) / float64(all)
}

// TestCoalitionShares compares the table in protocol.md with both results.
func TestCoalitionShares(t *testing.T) {
	text, err := os.ReadFile(docsDir + "protocol.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile(`(?m)^\| (\d+) of (\d+) \| [\d.]+ % \| ([\d.]+) % \|$`).FindAllStringSubmatch(string(text), -1)
	if len(rows) < 4 {
		t.Fatalf("protocol.md has %d rows about coalitions, want at least 4", len(rows))
	}
	for _, row := range rows {
		members, _ := strconv.Atoi(row[1])
		validators, _ := strconv.Atoi(row[2])
		share := computedShare(members, validators)
		if computed := fmt.Sprintf("%.1f", 100*share); computed != row[3] {
			t.Errorf("%d of %d validators win %s %%, not %s %%", members, validators, computed, row[3])
		}
		if validators > 20 {
			continue // the simulation would take too long
		}
		if played := playedShare(t, members, validators, 100_000); math.Abs(played-share) > 0.006 {
			t.Errorf("%d of %d validators win %.4f of the blocks in the simulation, but %.4f by computation", members, validators, played, share)
		}
	}
}
