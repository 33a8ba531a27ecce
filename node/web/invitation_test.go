package web

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"image/png"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"testing"
)

func TestInvitation(t *testing.T) {
	addresses := func() []netip.Addr { return []netip.Addr{netip.MustParseAddr("192.0.2.7")} }

	for name, c := range map[string]struct {
		page, listener, client, host, forwarded, cluster string

		want         string
		loopbackOnly bool
	}{
		"projector":     {want: "http://192.0.2.7:9000/"},
		"language":      {page: "http://[::1]:9000/?lang=zh", want: "http://192.0.2.7:9000/?lang=zh"},
		"wildcard":      {page: "http://0.0.0.0:9000/", want: "http://192.0.2.7:9000/"},
		"loopback":      {listener: "127.0.0.1:9000", loopbackOnly: true},
		"ingress":       {page: "https://school.example/a/", cluster: "set", want: "https://school.example/a/"},
		"stranger":      {client: "192.0.2.8:5000"},
		"proxy":         {forwarded: "192.0.2.8"},
		"sidecar":       {cluster: "set"},
		"DNS rebinding": {host: "other.example:9000"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("KUBERNETES_SERVICE_HOST", c.cluster)

			server := &http.Server{Addr: cmp.Or(c.listener, "[::]:9000")}
			ctx := context.WithValue(t.Context(), http.ServerContextKey, server)
			target := "/?page=" + url.QueryEscape(cmp.Or(c.page, "http://localhost:9000/"))

			r := httptest.NewRequestWithContext(ctx, http.MethodGet, target, nil)
			r.RemoteAddr = cmp.Or(c.client, "127.0.0.1:5000")
			r.Host = cmp.Or(c.host, "localhost:9000")
			r.Header.Set("X-Forwarded-For", c.forwarded)

			w := httptest.NewRecorder()
			serveInvitation(w, r, addresses)

			var got invitation
			if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil {
				t.Fatal(err)
			}

			var urls []string
			for _, l := range got.Links {
				urls = append(urls, l.URL)
				if _, err := png.Decode(bytes.NewReader(l.QR)); err != nil {
					t.Error(err)
				}
			}
			if strings.Join(urls, " ") != c.want || got.LoopbackOnly != c.loopbackOnly {
				t.Errorf("got %q and loopbackOnly %v", urls, got.LoopbackOnly)
			}
		})
	}
}

func TestInvitationRejectsBadPages(t *testing.T) {
	for _, page := range []string{"", "text", "http://%zz", "http://a/" + strings.Repeat("a", maxPageBytes)} {
		w := httptest.NewRecorder()
		Serve(w, httptest.NewRequest(http.MethodGet, "/?page="+url.QueryEscape(page), nil), invitationName)

		if w.Code != http.StatusBadRequest {
			t.Errorf("%q: status %d", page, w.Code)
		}
	}
}
