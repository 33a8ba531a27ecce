package serverlog

import (
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// serve starts a server. The result requests a path, and returns what was logged for it above the debug level.
func serve(t *testing.T, handler http.HandlerFunc) (get func(path string) (logged string, err error)) {
	var log strings.Builder
	server := &http.Server{Handler: handler}
	New(slog.New(slog.NewTextHandler(&log, nil))).Attach(server)

	l := virtualtest.Listen(t)
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })

	client := http.Client{Transport: &http.Transport{DialContext: virtualtest.Dial, DisableKeepAlives: true}}
	return func(path string) (string, error) {
		log.Reset()
		response, err := client.Get("http://" + l.Addr().String() + path)
		if err == nil {
			response.Body.Close()
		}

		synctest.Wait()
		return log.String(), err
	}
}

func brokenHandler(w http.ResponseWriter, _ *http.Request) {
	io.WriteString(w, "the first half")
	panic("planted defect")
}

func TestPanicIsAnErrorForLogAndClient(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		longName := strings.Repeat("x", maxRequestBytes)
		logged, err := serve(t, brokenHandler)("/page/" + longName)

		if err == nil {
			t.Error("the client took half a response for a whole one")
		}
		for _, want := range []string{"level=ERROR", `error="planted defect"`, `request="GET /page/x`, "brokenHandler"} {
			if !strings.Contains(logged, want) {
				t.Errorf("the log lacks %s: %s", want, logged)
			}
		}
		if strings.Contains(logged, longName) {
			t.Error("the log has the whole path")
		}
	})
}

func TestOnlyDefectsAreErrors(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		if logged, err := serve(t, http.NotFound)("/"); logged != "" || err != nil {
			t.Errorf("a response: got the error %v and the log %q", err, logged)
		}

		abort := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
		if logged, err := serve(t, abort)("/"); logged != "" || err == nil {
			t.Errorf("a deliberate abort: got the error %v and the log %q", err, logged)
		}
	})
}

func TestClientCannotFloodTheLog(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		get := serve(t, brokenHandler)

		for _, want := range []int{errorBurst, 1} {
			records := 0
			for range 3 * errorBurst {
				logged, _ := get("/")
				records += strings.Count(logged, "\n")
			}

			if records != want {
				t.Errorf("got %d records, want %d", records, want)
			}
			time.Sleep(errorInterval)
		}
	})
}
