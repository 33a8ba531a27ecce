package agreement

import (
	"reflect"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// A race decides in which step a server first packs a record twice, and that must not decide the mark. So no step fails because of a
// duplicate. The session keeps the report of the first one, and charges it to the requirement once, even if that was met before.

// findDuplicate returns a record that a server has more often than it was sent, in its chain and its pool together.
func (l *ledger) findDuplicate(views []view) *mistake {
	for server, v := range views {
		packed := v.packed()

		for _, r := range l.records {
			sent := l.count(r).sent
			switch inChain := len(copies(r, packed)); {
			case inChain > sent:
				hint := phrase.Of("Ignore a record that the chain already contains, also if a peer sends it late, or its block is abandoned.")
				problem := phrase.Of("the chain has %s more than once", r.name)
				if sent > 1 {
					problem = phrase.Of("the chain has %s %d times, but it was sent only %d times", r.name, inChain, sent)
				}
				return &mistake{problem: problem, hint: hint, records: []*record{r}}

			case inChain == sent && len(copies(r, v.pool)) > 0:
				problem := phrase.Of("the pool of server %d keeps %s, although its chain has it", server, r.name)
				return &mistake{problem: problem, hint: cleaningHint(), records: []*record{r}}
			}
		}
	}

	return nil
}

// withoutDuplicates returns a pool without the records that its chain already has, unless they are enough for a block. Such a server is
// not at rest, and a race would decide what a step sees between two runs of its builder.
func withoutDuplicates(v view) []dialogue.Item {
	packed := v.packed()

	rest := slices.DeleteFunc(slices.Clone(v.pool), func(item dialogue.Item) bool {
		return slices.ContainsFunc(packed, func(other dialogue.Item) bool {
			return receiverOf(other) == receiverOf(item) && reflect.DeepEqual(other["t"], item["t"])
		})
	})

	if len(v.pool)-len(rest) >= blockSize {
		return v.pool
	}
	return rest
}

// noteDuplicate reports whether the latest views have the first duplicate of the check.
func (s *session) noteDuplicate() bool {
	m := s.findDuplicate(s.views)
	if m == nil || s.duplicate != nil {
		return false
	}

	s.duplicate = &testreport.Requirement{}
	s.describeMistake(m, s.duplicate)
	return true
}

// chargeDuplicate fails the requirement once, if that is met so far.
func (s *session) chargeDuplicate(results []testreport.Requirement) {
	i := slices.IndexFunc(results, func(r testreport.Requirement) bool { return r.Name == once && r.Result == testreport.Met })
	if i < 0 || s.duplicate == nil {
		return
	}

	charged := *s.duplicate
	charged.Name = once
	charged.Description = results[i].Description
	s.addOutput(&charged)
	results[i] = charged
}
