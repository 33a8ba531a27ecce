package rpc_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc"
)

func post(t *testing.T, url, body string, header http.Header) (*http.Response, string) {
	t.Helper()
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	if header != nil {
		request.Header = header
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response, strings.TrimSuffix(string(text), "\n")
}

// The response to a POST request is the same as over a websocket. Its status is also the HTTP
// status.
func TestPost(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{})
	ws := connect(t, address)
	for _, request := range []string{
		`{"op":"status"}`, `{"op":"status","id":7}`, `{"op":"pool"}`, `{"op":"blocks","args":{"limit":2}}`, `{"op":"polo"}`, `not JSON`, ``,
		`{"op":"merge"}`, `{"op":"merge","args":{"pool":[{"sender":"x"}]},"id":"a"}`, `{"op":"balance","args":{"account":"bob"}}`,
		`{"op":"pool","args":{"limit":1` + strings.Repeat(" ", 20_000) + `}}`,
	} {
		want := ws.request(request)
		var status struct{ Status int }
		if err := json.Unmarshal([]byte(want), &status); err != nil {
			t.Fatal(err)
		}
		response, got := post(t, "http://"+address+"/", request, nil)
		if got != want || response.StatusCode != status.Status || response.Header.Get("Content-Type") != "application/json" {
			t.Errorf("%.80s: %s, %s, want %s", request, response.Status, got, want)
		}
	}
}

func TestPostMerge(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{})
	response, got := post(t, "http://"+address+"/under/an/ingress/", fmt.Sprintf(mintRequest, 5, 1), nil)
	if response.StatusCode != http.StatusAccepted || !strings.HasPrefix(got, `{"status":202,"error":"Accepted"`) {
		t.Errorf("merge: %s %s", response.Status, got)
	}
	if _, got := post(t, "http://"+address, `{"op":"pool"}`, nil); !strings.Contains(got, `"amount":5`) {
		t.Errorf("the record is not in the pool: %s", got)
	}
	large := `{"op":"merge","args":{"pool":[` + strings.Repeat(" ", 5<<20) + `]}}`

	// The server does not read the rest of the body, so the reset of the connection can overtake the response.
	await.NoError(t, "a request of 5 MiB gets a response", func() error {
		response, err := http.Post("http://"+address, "application/json", strings.NewReader(large))
		if err != nil {
			return err
		}
		defer response.Body.Close()

		if response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("a request of 5 MiB: %s", response.Status)
		}
		return nil
	})

	large = `{"op":"merge","args":{"pool":[` + strings.Repeat(" ", 3<<20) + `]}}`
	if response, got := post(t, "http://"+address, large, nil); response.StatusCode != http.StatusAccepted {
		t.Errorf("a request of 3 MiB: %s %s", response.Status, got)
	}
}

// Operations on the state of a connection require a websocket.
func TestPostSubscribe(t *testing.T) {
	address := serve(t, newFakeBackend(), rpc.Options{})
	want := `{"status":400,"error":"Operation \"subscribe\" belongs to a connection: send it over the websocket at /ws","reason":"BadRequest","response":null,"id":1}`
	if _, got := post(t, "http://"+address, `{"op":"subscribe","args":{"topics":["pool"]},"id":1}`, nil); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A page of another origin cannot send records, not even without reading the response.
func TestPostOrigin(t *testing.T) {
	f := newFakeBackend()
	address := serve(t, f, rpc.Options{})
	mint := fmt.Sprintf(mintRequest, 1, 1)
	if response, _ := post(t, "http://"+address, mint, http.Header{"Origin": {"https://evil.example"}}); response.StatusCode != http.StatusForbidden {
		t.Errorf("a page of another origin: %s", response.Status)
	}
	if _, got := post(t, "http://"+address, `{"op":"pool"}`, nil); strings.Contains(got, "amount") {
		t.Errorf("the record of another origin is in the pool: %s", got)
	}
	if response, _ := post(t, "http://"+address, mint, http.Header{"Origin": {"http://localhost:5173"}}); response.StatusCode != http.StatusAccepted {
		t.Errorf("a local page: %s", response.Status)
	}
}

func TestSavedAndPastedRequests(t *testing.T) {
	url := "http://" + serve(t, newFakeBackend(), rpc.Options{})
	const request = `{"op":"pool"}`

	for body, want := range map[string]string{
		"\ufeff" + request + "\r\n": `"status":200`,
		"\xff\xfe" + strings.Join(strings.Split(request, ""), "\x00") + "\x00": `"status":200`,
		`{“op”:“pool”}`:          "'“' (U+201C) must be an ASCII quote",
		`{"op"："pool"}`:          "(U+FF1A)",
		`{"op":"记`:               "unexpected end",
		request + "\n" + request: `"status":400`,
	} {
		if _, got := post(t, url, body, nil); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", body, got, want)
		}
	}
}

func TestPostForOneChain(t *testing.T) {
	address := serve(t, newFakeBackend(), rpc.Options{Reverts: 2})

	for chain, want := range map[string]int{
		"":                             http.StatusAccepted,
		network.String() + ":2":        http.StatusAccepted,
		network.String() + ":1":        http.StatusForbidden,
		strings.Repeat("e", 64) + ":2": http.StatusForbidden,
		network.String():               http.StatusBadRequest,
		"dev:2":                        http.StatusBadRequest,
	} {
		got, text := post(t, "http://"+address+"/merge", `{"pool":[]}`, http.Header{"Posnet-Chain": {chain}})
		if got.StatusCode != want {
			t.Errorf("chain %q: got %s, want status %d", chain, text, want)
		}
		if confirmed := got.Header.Get("Posnet-Chain"); (confirmed == chain) != (want == http.StatusAccepted) {
			t.Errorf("chain %q: the response with status %d confirms %q", chain, want, confirmed)
		}
	}
}
