package rpc_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
)

const rejectedMessage = "request rejected"

func serveWithLog(t *testing.T) (address string, log *inprocess.Log) {
	log = &inprocess.Log{}
	logger := slog.New(slog.NewJSONHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))

	return serve(t, newFakeBackend(), rpc.Options{Logger: logger}), log
}

func sendsFrame(frame string) func(*testing.T, string) {
	return func(t *testing.T, address string) { connect(t, address).request(frame) }
}

func sendsHTTP(method, path, origin, body string) func(*testing.T, string) {
	return func(t *testing.T, address string) {
		request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Origin", origin)

		response, err := (&http.Transport{DialContext: virtualtest.Dial, DisableKeepAlives: true}).RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
	}
}

func TestEachRejectionIsLoggedAsShortText(t *testing.T) {
	for want, provoke := range map[string]func(*testing.T, string){
		"400 The frame is not JSON":   sendsFrame("\x1b[2J\n"),
		`400 Operation "balance"`:     sendsFrame(`{"op":"balance","args":{"account":"\u001b[2J\n"}}`),
		"400 ":                        sendsFrame(`{"op":"merge","args":{"pool":[{"amount":-1}]}}`),
		"404 There is no operation":   sendsHTTP("POST", "/", "", `{"op":"nothing"}`),
		`400 Operation "blocks"`:      sendsHTTP("POST", "/blocks", "", `{"limit":0}`),
		"400 /ws is for websockets":   sendsHTTP("GET", "/ws", "", ""),
		"403 Web pages":               sendsHTTP("GET", "/", "null", ""),
		"404 There is no page":        sendsHTTP("GET", "/nothing", "", ""),
		"405 /status takes POST only": sendsHTTP("GET", "/status", "", ""),
		"405 /":                       sendsHTTP("PUT", "/"+strings.Repeat("%1b%0aa", 500)+"/version", "", ""),
	} {
		t.Run(want, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				address, log := serveWithLog(t)
				sendsFrame(`{"op":"status"}`)(t, address)
				provoke(t, address)
				synctest.Wait()

				records := log.Find(rejectedMessage)
				if len(records) != 1 || records[0]["level"] != "DEBUG" {
					t.Fatalf("the log has %v, want one record at the debug level", records)
				}
				if got := fmt.Sprint(records[0]["status"], " ", records[0]["error"]); !strings.HasPrefix(got, want) {
					t.Errorf("got %q", got)
				}
				if all := fmt.Sprint(records[0]); len(all) > 1000 || strings.ContainsFunc(all, unicode.IsControl) {
					t.Errorf("the record is long, or has control characters: %q", all)
				}
			})
		})
	}
}

func TestRejectionsCannotFloodTheLog(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address, log := serveWithLog(t)
		ws := connect(t, address)
		for range 300 {
			ws.request("{")
		}
		logged := len(log.Find(rejectedMessage))

		time.Sleep(time.Second)
		ws.request("{")

		if later := len(log.Find(rejectedMessage)); logged > 150 || later != logged+1 {
			t.Errorf("the log has %d of 300 rejections, and %d after another one", logged, later)
		}
	})
}
