package nodestatus

import "github.com/posnet/posnet/node/rpc/message"

// MinDraws is the number of draws from which a lottery is called fair. Before that, the audit would miss even a
// validator that is drawn twice as often as it should be. A test compares it with the number of the web page.
const MinDraws = 50

// HasTooFewDraws reports whether an audit allows no verdict yet. An unfair result counts at any number of draws.
func HasTooFewDraws(f message.Fairness) bool { return f.Fair && f.Draws < MinDraws }
