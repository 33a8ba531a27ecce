package p2p

import (
	"net/http"
	"strconv"
	"time"
)

// pacingHeader carries a node's pacing.Factor in the request and the response of the websocket upgrade.
const pacingHeader = "Posnet-Pacing"

func (m *Mesh) upgradeHeader() http.Header {
	return http.Header{pacingHeader: {strconv.Itoa(m.pacing)}}
}

// negotiateTimeouts returns the timeouts of a link, given the header of the peer. Both ends use the
// smaller factor. A peer that names none expects a heartbeat each second.
func (m *Mesh) negotiateTimeouts(header http.Header) timeoutConfig {
	t := m.timeouts

	theirs, err := strconv.Atoi(header.Get(pacingHeader))
	if err != nil || theirs < 1 {
		return t
	}

	factor := min(m.pacing, theirs)
	t.heartbeatInterval *= time.Duration(factor)
	t.idleTimeout *= time.Duration(factor)
	t.writeTimeout *= time.Duration(factor)
	t.isPaced = factor > 1

	return t
}
