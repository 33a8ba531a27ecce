package posnettest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
)

// attachment tells the surrounding posnet up that this process uses its network, for as long as a connection is open.
type attachment struct {
	conn    net.Conn
	results *json.Decoder
}

// attach reports false if posnet up is out of reach. For a suite, posnet up saves the network.
func (h commandHost) attach(log reporter, isSuite bool) (_ *attachment, isAttached bool) {
	conn, err := new(net.Dialer).DialTCP(context.Background(), "tcp", netip.AddrPort{}, h.Address)
	if err != nil {
		return nil, false
	}
	fmt.Fprintf(conn, "POST /attach?process=%d&suite=%t HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n", os.Getpid(), isSuite, h.Token)

	if response, err := http.ReadResponse(bufio.NewReader(conn), nil); err == nil { //nolint:bodyclose // it ends with conn
		a := &attachment{conn: conn, results: json.NewDecoder(response.Body)}
		if response.StatusCode == http.StatusOK && a.readResult(log) == nil {
			return a, true
		}
	}

	_ = conn.Close()
	return nil, false
}

// detach ends the attachment. If a test has taken a turn, the network goes back as soon as no other suite uses it.
func (a *attachment) detach(log reporter, hasTurns bool) error {
	defer a.conn.Close()

	departure := "keep"
	if hasTurns {
		departure = "revert"
	}
	fmt.Fprintln(a.conn, departure)

	return a.readResult(log)
}

func (a *attachment) readResult(log reporter) error {
	var result struct {
		Warnings []string
		Error    string
	}
	_ = a.results.Decode(&result) // a posnet up that has ended has nothing to undo

	for _, warning := range result.Warnings {
		log.Logf("posnettest: Warning: %s", warning)
	}
	if result.Error != "" {
		return errors.New(result.Error)
	}
	return nil
}
