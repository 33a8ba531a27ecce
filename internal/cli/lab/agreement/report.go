package agreement

import (
	"cmp"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// The limits of what a report shows of each server.
const (
	maxBlocks      = 6
	maxOutputLines = 8
)

// report completes a requirement that is not met. It stops the servers, for their output.
func (s *session) report(m *mistake, r requirement, result *testreport.Requirement) {
	if exit, hasEnded := s.findExit(); hasEnded {
		m = exit
	}

	l := s.options.Language
	result.Result = testreport.NotMet
	result.Reason = printable.Escape(m.problem.In(l))
	result.Hint = cmp.Or(m.hint.In(l), r.hint.In(l))
	result.Exchanges = m.exchange

	if len(s.story) > 0 {
		result.Story = []string{phrase.Of("#7 stands for the record with the amount 7").In(l)}
	}
	for _, event := range s.story {
		result.Story = append(result.Story, printable.Escape(event.In(l)))
	}

	result.Servers = s.describeViews()
	if s.options.Control != nil {
		for server, lines := range s.stopAll() {
			result.Servers[server].Output = lines[max(0, len(lines)-maxOutputLines):]
		}
	}
}

// describeViews begins with the block before the first difference, or else with the first one of the requirement.
func (s *session) describeViews() (servers []testreport.Server) {
	first := s.knownBlocks
	if position, differs := firstDifference(s.views); differs {
		first = max(0, position-1)
	}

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
