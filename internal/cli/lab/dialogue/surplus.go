package dialogue

import "github.com/posnet/posnet/internal/cli/testreport"

// surplus detects a server that responds to each record of a merge, from unsolicited messages with status 202.
// If such a message also follows the merge of a single record, it can be an announcement, which the check tolerates.
type surplus struct {
	latestMerge []testreport.Exchange
	isBatch     bool // the latest merge had several records

	example     []testreport.Exchange // the first batch with such a message
	mayAnnounce bool
}

func (s *surplus) observe(unsolicited []byte) {
	isAcceptance := len(s.latestMerge) > 0 && parseMerge(unsolicited).defects() == ""

	switch {
	case !isAcceptance:
	case !s.isBatch:
		s.mayAnnounce = true
	case s.example == nil:
		s.example = s.latestMerge
	}
}

// RepeatedResponse returns a merge of several records to which the server has responded more than once.
func (c *Client) RepeatedResponse() (example []testreport.Exchange, found bool) {
	return c.surplus.example, c.surplus.example != nil && !c.surplus.mayAnnounce
}
