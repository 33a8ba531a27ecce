package ports

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/testkits/freeport"
)

func TestPortsAreUnique(t *testing.T) {
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprintf("v%d", i))
	}
	hosts, err := allocate(t, Config{Host: "127.0.0.1"}, names, true)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]string{}
	for _, name := range names {
		l := hosts[name].Listen
		for what, address := range map[string]string{"api": l.API, "p2p": l.P2P, "console": l.Console, "metrics": l.Metrics} {
			if wanted := what == "api" || what == "p2p" || name == "v0"; wanted != (address != "") {
				t.Errorf("%s of %s is %q", what, name, address)
			}
			if address == "" {
				continue
			}
			if by, ok := seen[address]; ok {
				t.Errorf("%s is assigned to %s and to the %s of %s", address, by, what, name)
			}
			seen[address] = name
		}
		if hosts[name].DialAddress != l.P2P {
			t.Errorf("the others dial %s at %s, but it listens at %s", name, hosts[name].DialAddress, l.P2P)
		}
	}
	for address := range seen {
		l, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatalf("%s was not released: %v", address, err)
		}
		l.Close()
	}
}

// TestPortsAreConsecutive checks that consecutive ports skip the console port.
func TestPortsAreConsecutive(t *testing.T) {
	block, err := freeport.Allocate(3)
	if err != nil {
		t.Fatal(err)
	}
	defer block.Release()

	base := int(netip.MustParseAddrPort(block.Address(0)).Port())
	hosts, err := allocate(t, Config{Host: "127.0.0.1", API: base, Console: base + 1}, []string{"a", "b"}, true)
	if err != nil {
		t.Fatal(err)
	}
	a, b := hosts["a"].Listen, hosts["b"].Listen
	want := fmt.Sprintf("127.0.0.1:%d 127.0.0.1:%d 127.0.0.1:%d", base, base+2, base+1)
	if got := a.API + " " + b.API + " " + a.Console; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func canListen(host string, port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return false
	}
	return l.Close() == nil
}

func TestReplaceWildcard(t *testing.T) {
	for listen, want := range map[string]string{
		"0.0.0.0:9000": "192.0.2.7:9000", "[::]:9000": "192.0.2.7:9000", "127.0.0.1:9000": "127.0.0.1:9000",
		"[::1]:9000": "[::1]:9000", "192.0.2.1:9000": "192.0.2.1:9000", "": "",
	} {
		if got := ReplaceWildcard(listen, "192.0.2.7"); got != want {
			t.Errorf("the address of %q is %q, want %q", listen, got, want)
		}
	}
	if ip := net.ParseIP(FindLANIP()); ip == nil || ip.IsUnspecified() {
		t.Errorf("the address of this host is %v", ip)
	}
}

// TestBracketedHost checks hosts in the form of a URL.
func TestBracketedHost(t *testing.T) {
	if !canListen("::1", 0) {
		t.Skip("no IPv6 on this host")
	}
	for _, host := range []string{"::1", "[::1]"} {
		hosts, err := allocate(t, Config{Host: host}, []string{"a"}, true)
		if err != nil {
			t.Fatal(err)
		}
		if l := hosts["a"].Listen; !strings.HasPrefix(l.API, "[::1]:") || !strings.HasPrefix(l.Console, "[::1]:") {
			t.Errorf("host %s gives %+v", host, l)
		}
	}
}

func TestPortInUseOnTheOtherLoopback(t *testing.T) {
	for _, tt := range []struct{ host, other string }{{"127.0.0.1", "::1"}, {"0.0.0.0", "::1"}, {"::1", "127.0.0.1"}} {
		l, err := net.Listen("tcp", net.JoinHostPort(tt.other, "0"))
		if err != nil {
			t.Skip("no IPv6 on this host")
		}
		defer l.Close()
		_, err = allocate(t, Config{Host: tt.host, API: l.Addr().(*net.TCPAddr).Port}, []string{"a"}, false)
		if err == nil || !strings.Contains(err.Error(), "(client API of a): ") || !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("host %s: a port in use on %s is assigned: %v", tt.host, tt.other, err)
		}
	}
}

func TestPortErrors(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	used := l.Addr().(*net.TCPAddr).Port
	host := "127.0.0.1"
	tests := []struct {
		name  string
		ports Config
		want  string
	}{
		{"api", Config{Host: host, API: used}, fmt.Sprintf("--api-port %d (client API of a): listen tcp 127.0.0.1:%[1]d: bind: address already in use: choose another port, or 0 for any free port", used)},
		{"p2p", Config{Host: host, P2P: used}, fmt.Sprintf("--p2p-port %d (p2p connections of a): ", used)},
		{"console", Config{Host: host, Console: used}, fmt.Sprintf("--console-port %d (console of a): ", used)},
		{"metrics", Config{Host: host, Metrics: used}, fmt.Sprintf("--metrics-port %d (metrics of a): ", used)},
		{"too large", Config{Host: host, API: 65535}, "--api-port 65536 (client API of b) is invalid: must be 1 to 65535, or 0 for any free port"},
		{"negative", Config{Host: host, P2P: -1}, "--p2p-port -1 (p2p connections of a) is invalid"},
		{"no such host", Config{Host: "203.0.113.7"}, "--api-port 0 (client API of a): cannot find a free port: listen tcp 203.0.113.7:"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := allocate(t, tt.ports, []string{"a", "b"}, true)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("error %v, want one with %q", err, tt.want)
			}
		})
	}
}
