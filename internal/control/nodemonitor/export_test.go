package nodemonitor

import "time"

// SetRequestTimeout changes the timeout between two polls.
func (p *Poller) SetRequestTimeout(d time.Duration) { p.options.Timing.RequestTimeout = d }
