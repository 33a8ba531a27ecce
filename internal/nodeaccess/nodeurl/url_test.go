package nodeurl

import (
	"net/url"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

var validAddresses = map[string]string{
	"9001":                               "ws://127.0.0.1:9001/ws",
	":9001":                              "ws://127.0.0.1:9001/ws",
	"[::1]:9000":                         "ws://[::1]:9000/ws",
	"localhost:9000/ws":                  "ws://localhost:9000/ws",
	"ws://localhost:9000":                "ws://localhost:9000/ws",
	"HTTP://localhost:9000/#/blocks/5%":  "ws://localhost:9000/ws",
	"\ufeff <http://localhost:9000>\r\n": "ws://localhost:9000/ws",
	"“localhost:9000”":                   "ws://localhost:9000/ws",
	"https://a.test/chain":               "wss://a.test/chain/ws",
	"https://a.test/chain/index.html":    "wss://a.test/chain/ws",
	"wss://a.test/chain/":                "wss://a.test/chain/ws",
	"wss://a.test/socket":                "wss://a.test/socket",
	"https://me:p%40ss@a.test/?token=1":  "wss://me:p%40ss@a.test/ws?token=1",
}

func TestParse(t *testing.T) {
	for address, want := range validAddresses {
		if got, err := Parse(address); err != nil || got.String() != want {
			t.Errorf("%q: got %v, %v, want %s", address, got, err, want)
		}
	}

	for _, address := range []string{"", "http://", "ftp://a.test", "a.test:99999", "a.test:x", "http:/a.test", "a b"} {
		if got, err := Parse(address); err == nil {
			t.Errorf("%q is accepted as %v", address, got)
		}
	}
}

func TestSecretsAreNotPrinted(t *testing.T) {
	for _, address := range []string{
		"http://me:secret@a.test", "secret@a.test:1", "ftp://me:secret@a.test", "me:secret://secret@a.test",
		"http://me:secret#secret@a.test", "http://me:secret/secret@a.test", "http://me:secret%@a.test",
		"a.test/?token=secret", "a.test/?user=me@a.test&token=secret", "a.test/#secret",
	} {
		text := Redact(address)
		if _, err := Parse(address); err != nil {
			text += err.Error()
		}
		if strings.Contains(text, "secret") {
			t.Errorf("%q is printed as %s", address, text)
		}
	}

	if got := Redact("https://me:secret@a.test/chain?token=1"); got != "https://a.test/chain" {
		t.Errorf("got %s", got)
	}
}

func TestProxy(t *testing.T) {
	t.Setenv("HTTP_PROXY", "proxy.test:3128")
	t.Setenv("NO_PROXY", "near.test")
	hasProxy := func(host string) bool {
		proxy, err := Proxy(&url.URL{Scheme: "http", Host: host})
		if err != nil {
			t.Fatal(err)
		}
		return proxy != nil
	}

	for host, want := range map[string]bool{"far.test": true, "near.test": false, "127.0.0.1": false, "0.0.0.0": false} {
		if got := hasProxy(host); got != want {
			t.Errorf("%s has a proxy: %v", host, got)
		}
	}

	defer DisableProxy()()
	if hasProxy("far.test") {
		t.Error("a disabled proxy is used")
	}
}

func FuzzParse(f *testing.F) {
	for address := range validAddresses {
		f.Add(address)
	}

	f.Fuzz(func(t *testing.T, address string) {
		u, err := Parse(address)
		fuzzcheck.CheckError(t, err)
		if err == nil && (u.Hostname() == "" || u.Path == "" || !strings.HasPrefix(u.Scheme, "ws")) {
			t.Errorf("%q is accepted as %v", address, u)
		}
	})
}
