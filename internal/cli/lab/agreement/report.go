package agreement

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// The limits of what a report shows of each server.
const (
	maxBlocks      = 6
	maxOutputLines = 8
)

// report completes a requirement that is not met.
func (s *session) report(m *mistake, result *testreport.Requirement) {
	if exit, hasEnded := s.findExit(); hasEnded {
		m = exit
	}

	s.describeMistake(m, result)
	s.addOutput(result)
}

func (s *session) describeMistake(m *mistake, result *testreport.Requirement) {
	l := s.options.Language
	result.Result = testreport.NotMet
	result.Reason = printable.Escape(m.problem.In(l))
	result.Hint = cmp.Or(m.hint.In(l), s.step.hint.In(l))
	result.Exchanges = m.exchange

	if len(s.story) > 0 {
		result.Story = []string{phrase.Of("#7 stands for the record with the amount 7").In(l)}
	}
	for _, event := range s.story {
		result.Story = append(result.Story, printable.Escape(event.In(l)))
	}

	for _, r := range m.records {
		if !slices.Contains(result.Offending, r.name) {
			result.Offending = append(result.Offending, r.name)
		}
	}
	result.Servers = s.describeViews(s.firstShownBlock(m))
}

// addOutput stops the servers, for their output.
func (s *session) addOutput(result *testreport.Requirement) {
	if s.options.Control == nil {
		return
	}

	for server, lines := range s.stopAll() {
		result.Servers[server].Output = lines[max(0, len(lines)-maxOutputLines):]
	}
}

// firstShownBlock is the block before the first difference, the first one with an offending record, or the first one of the step.
func (s *session) firstShownBlock(m *mistake) int {
	if position, differs := firstDifference(s.views); differs {
		return max(0, position-1)
	}

	isOffending := func(block []dialogue.Item) bool {
		return slices.ContainsFunc(m.records, func(r *record) bool { return len(copies(r, block)) > 0 })
	}
	if position := slices.IndexFunc(s.views[0].chain, isOffending); position >= 0 {
		return position
	}
	return s.knownBlocks
}

func (s *session) describeViews(first int) (servers []testreport.Server) {
	for i, v := range s.views {
		server := testreport.Server{Name: phrase.Of("server %d", i).In(s.options.Language)}
		if v.isRead {
			server.Ledger = s.describeView(v, first)
		}
		servers = append(servers, server)
	}

	return servers
}

func (s *session) describeView(v view, first int) *testreport.Ledger {
	first = min(first, len(v.chain))
	end := min(first+maxBlocks, len(v.chain))

	shown := &testreport.Ledger{Pool: s.namesOf(v.pool), Start: s.firstBlock + first, MoreBlocks: len(v.chain) - end}
	for position := first; position < end; position++ {
		shown.Blocks = append(shown.Blocks, testreport.Block{
			Number: s.firstBlock + position, Records: s.namesOf(v.chain[position]), Differs: !isAgreed(s.views, position),
		})
	}

	return shown
}
