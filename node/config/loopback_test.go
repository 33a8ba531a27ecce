package config

import "testing"

func TestIsLoopback(t *testing.T) {
	for address, want := range map[string]bool{
		"127.0.0.1:9000": true, "127.0.1.1:0": true, "[::1]:9000": true, "[::ffff:127.0.0.1]:1": true, "LocalHost:9000": true,
		":9000": false, "0.0.0.0:9000": false, "[::]:9000": false, "192.0.2.1:9000": false, "node.example:9000": false,
	} {
		if got := IsLoopback(address); got != want {
			t.Errorf("%s: got %v", address, got)
		}
	}
}

func TestAdmits(t *testing.T) {
	for want, headers := range map[bool][]string{
		true: {
			"127.0.0.1:9000", "192.0.2.1", "[::1]:9000", "localhost", "LOCALHOST.:9000", "app.localhost:9000", "host.docker.internal:9000",
			"laptop.local", "alpha-api.games.svc.cluster.local.", "shop.test", "Proxy.Example:443", "",
		},
		false: {
			"site.example:9000", "site.example.", "localhost.site.example", "127.0.0.1.site.example", "site.notlocalhost", "alpha-api",
			"sub.proxy.example", ":9000",
		},
	} {
		for _, header := range headers {
			if got := AdmitsHost(header, []string{"proxy.example", "null"}); got != want {
				t.Errorf("%q: got %v", header, got)
			}
		}
	}
}
