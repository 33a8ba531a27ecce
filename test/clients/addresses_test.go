package clients_test

import (
	"fmt"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
)

func formsOfAddress(f *fixture) {
	_, port, _ := net.SplitHostPort(f.address())

	for _, form := range []string{
		"PORT", ":PORT", "127.0.0.1:PORT", "localhost:PORT/ws", "ws://127.0.0.1:PORT", "ws://127.0.0.1:PORT/ws",
		"http://127.0.0.1:PORT/", "HTTP://127.0.0.1:PORT/index.html#/blocks/5%",
		"\ufeff <http://127.0.0.1:PORT>\r\n", "“127.0.0.1:PORT”",
	} {
		f.open(strings.Replace(form, "PORT", port, 1))
	}
}

func invalidAddresses(f *fixture) {
	for _, address := range []string{
		"http://", "ftp://" + f.address(), "127.0.0.1:port", "127.0.0.1:99999", "a b",
		"ftp://me:" + secret + "@" + f.address(), "http://me:" + secret + "@127.0.0.1:port",
	} {
		f.expect(failed, opening(await.Timeout, address))
	}
}

func ipv6(f *fixture) {
	listener, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		f.Skipf("the host has no IPv6: %v", err)
	}

	server := new(relaytest.Relay).NewServer(f.T, f.address())
	server.Listener.Close()
	server.Listener = listener
	server.Start()

	f.open(listener.Addr().String())
	f.open(server.URL)
}

func tls(f *fixture) {
	if runtime.GOOS != "linux" {
		f.Skip("Go reads SSL_CERT_FILE only on Linux")
	}

	server := new(relaytest.Relay).NewServer(f.T, f.address())
	server.StartTLS()

	f.open(server.URL)
	f.open(strings.Replace(server.URL, "https", "wss", 1) + "/ws")

	// The certificate does not have this name.
	f.withShortTimeout(func(timeout time.Duration) bool {
		address := strings.Replace(server.URL, "127.0.0.1", "localhost", 1)
		return strings.Contains(f.expect(failed, opening(timeout, address))[0].Text, "certificate")
	})
}

func pathAndQuery(f *fixture) {
	g := &relaytest.Relay{Refuse: func(r *http.Request) int {
		hasPath := r.URL.Path == "/chain/" || r.URL.Path == "/chain/ws"
		if !hasPath || r.URL.RawQuery != "token="+secret {
			return http.StatusNotFound
		}
		return 0
	}}
	address := g.Start(f.T, f.address())

	for _, form := range []string{"%s/chain", "http://%s/chain/", "http://%s/chain/index.html", "ws://%s/chain/ws"} {
		f.open(fmt.Sprintf(form, address) + "?token=" + secret)
	}
}

func anyWebsocketPath(f *fixture) {
	g := &relaytest.Relay{Refuse: func(r *http.Request) int {
		if r.URL.Path != "/socket" {
			return http.StatusNotFound
		}
		return 0
	}}

	f.open("ws://" + g.Start(f.T, f.address()) + "/socket")
}

func listOfAddresses(f *fixture) {
	down := &relaytest.Relay{Refuse: func(*http.Request) int { return http.StatusBadGateway }}

	f.open(down.Start(f.T, f.address()), f.address())
	f.expect(committed, f.transfer(1))
	f.expectIncome(1)
}

// payWithVariables pays with a client that gets no address.
func (f *fixture) payWithVariables(url string, urls ...string) {
	f.Helper()

	r := opening(await.Timeout)
	r.Env = map[string]string{"POSNET_URL": url, "POSNET_URLS": strings.Join(urls, ",")}
	f.expect(opened, r)
	f.expect(committed, f.transfer(1))
}

// A script under posnet up may override only POSNET_URL.
func defaultAddress(f *fixture) {
	other := inprocess.Start(f.T, newDesign(f.T, 1), 0).Nodes[0].Addresses().API

	f.payWithVariables(f.address())
	f.payWithVariables(f.address(), other)
	f.expectIncome(2)
}

func defaultAddresses(f *fixture) {
	g := &relaytest.Relay{Refuse: func(*http.Request) int { return http.StatusBadGateway }}
	down := g.Start(f.T, f.address())

	f.payWithVariables("", down, f.address())
	f.payWithVariables(down, f.address(), down)
	f.expectIncome(2)
}

// Otherwise chance would select the network of a payment.
func twoNetworks(f *fixture) {
	other := inprocess.Start(f.T, newDesign(f.T, 1), 0).Nodes[0].Addresses().API

	// A client does not wait long for the second node, so an overloaded host can hide it.
	got := result{State: opened}
	for attempt := 0; attempt < 10 && got.State == opened; attempt++ {
		got = f.call(opening(await.Timeout, f.address(), other))[0]
	}

	if got.State != failed || !strings.Contains(got.Text, "network") {
		f.Errorf("open is %s: %s", got.State, got.Text)
	}
}

func password(f *fixture) {
	g := &relaytest.Relay{Refuse: func(r *http.Request) int {
		if user, password, _ := r.BasicAuth(); user != "me@home" || password != secret+"@:/ ü%" {
			return http.StatusUnauthorized
		}
		return 0
	}}
	address := g.Start(f.T, f.address())

	for _, scheme := range []string{"", "ws://", "http://"} {
		f.open(scheme + "me%40home:" + secret + "%40%3A%2F%20%C3%BC%25@" + address)
	}
	f.expect(committed, f.transfer(1))
	f.expectFailure("amount", f.mint(1_000_001))
}

func gatewayRefusals(f *fixture) {
	for _, status := range []int{http.StatusUnauthorized, http.StatusNotFound, http.StatusBadGateway} {
		g := &relaytest.Relay{Refuse: func(*http.Request) int { return status }}
		address := "http://me:" + secret + "@" + g.Start(f.T, f.address()) + "/?token=" + secret

		f.withShortTimeout(func(timeout time.Duration) bool {
			text := f.expect(failed, opening(timeout, address))[0].Text
			return strings.Contains(text, fmt.Sprint(" ", status))
		})
	}
}

// The gateway loses its node just after that has accepted a payment, and refuses three requests.
func outageOfGateway(f *fixture) {
	var hasFailed atomic.Bool
	var refusals atomic.Int32

	g := &relaytest.Relay{
		Responses: func(response []byte) relaytest.Action {
			if isAcceptance(response) && !hasFailed.Swap(true) {
				return relaytest.Close()
			}
			return relaytest.Forward(response)
		},
		Refuse: func(*http.Request) int {
			if hasFailed.Load() && refusals.Add(1) <= 3 {
				return http.StatusBadGateway
			}
			return 0
		},
	}

	f.open(g.Start(f.T, f.address()))
	f.expect(committed, f.transfer(5))
	f.expectIncome(5)
}
