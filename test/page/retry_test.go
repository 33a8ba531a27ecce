package page_test

import (
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

// retrying matches the ways in which the page says that it tries again.
const retrying = `Trying again|Connecting to the node`

// hurryRetries shortens the delays before retries, which are at most two seconds. All timeouts are longer.
const hurryRetries = `
	const realTimeout = setTimeout;
	window.setTimeout = (run, delay) => realTimeout(run, delay <= 2000 ? delay / 10 : delay);`

// loadedView is a route, and a text that it shows once it has loaded.
type loadedView struct{ route, shown string }

// firstView makes only the requests that all views need.
var firstView = loadedView{"events", "dave signed twice"}

// chainForAllViews returns a chain with a transfer, a delegation, a jail term and a slash, and each view of the page.
func chainForAllViews() (*testchain.Chain, []loadedView) {
	c := testchain.New(testchain.StakingGenesis())
	transfer := c.Transfer("anna", "ben", 5)
	c.Add(transfer, c.Delegate("anna", "alice", 900))
	c.AddUntil(2)
	for range 4 {
		c.Add(c.Signers("bob"))
	}
	c.AddUntil(8)
	c.Add(c.DoubleSign("dave", 8))

	anna := testchain.Account("anna").String()
	return c, []loadedView{
		firstView,
		{"", "Shares of the stake.*Latest records"},
		{"blocks", "Why"},
		{"block/1", "Signed by.*delegates to alice"},
		{"draw/9", "Recomputed in your browser"},
		{"rounds/8", "has forgotten the rounds"},
		{"change/1", "Everything fits"},
		{"record/" + transfer.ID().String(), "Download proof"},
		{"account/" + anna, "Earned.*History.*delegates to alice"},
		{"guest/" + anna, "History.*delegates to alice"},
		{"pool", "Behind a nonce gap"},
		{"validators", "Shares of the stake.*Who is connected"},
		{"validator/alice", "Delegators.*History"},
		{"slash/dave", "Verified in your browser"},
		{"jail/" + testchain.Account("bob").String() + "/1", "Nothing found"},
		{"search/" + strings.Repeat("12", 32), "Open it as an account"},
		{"join", "has no guests"},
		{"wallet", "Create a key"},
		{"api", "unsubscribe"},
	}
}

// TestEachRequestCanFail records the requests of each view, and lets each fail in turn. The page must say that it
// tries again, and load without help once the request succeeds.
func TestEachRequestCanFail(t *testing.T) {
	suitetest.FullOnly(t, "a load of the page for each request")
	t.Parallel()

	p := newTab(t)
	c, views := chainForAllViews()
	checkAllViewsAreListed(t, views)

	x := newProxy(t, serveChain(t, c, 1))
	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": hurryRetries}, nil)

	isTried := map[string]bool{
		"GET /":         true, // the browser shows its own error
		"GET /icon.svg": true, // decoration
		"POST /status":  true, // only asks why there is no websocket
	}

	for _, view := range views {
		for _, request := range p.requestsOf(x, view) {
			if !isTried[request] {
				isTried[request] = true
				t.Logf("#/%.20s: %.100s", view.route, request)
				p.loadDespiteFailure(x, view, request)
			}
		}
	}

	for _, request := range []string{"GET /app.js", "GET /en.json", "GET /ws", "GET /openapi.json", "status {}"} {
		if !isTried[request] {
			t.Errorf("the proxy has missed the request %s", request)
		}
	}
}

func checkAllViewsAreListed(t *testing.T, views []loadedView) {
	t.Helper()

	routes := regexp.MustCompile(`(?s)const views = \{.*?\}`).Find(read(t, "../../node/web/page/app.js"))
	names := regexp.MustCompile(`(\w+):`).FindAllSubmatch(routes, -1)
	if len(names) == 0 {
		t.Fatal("found no views in app.js")
	}

	for _, name := range names {
		isListed := func(v loadedView) bool { return strings.HasPrefix(v.route+"/", string(name[1])+"/") }
		if !slices.ContainsFunc(views, isListed) {
			t.Errorf("chainForAllViews lacks the view %s", name[1])
		}
	}
}

// show opens a view with a function that selects the failing requests. Only firstView loads the page, which is
// expensive. The others get a new connection, because the client caches some responses.
func (p *tab) show(x *proxy, view loadedView, fails func(request string) bool) {
	p.t.Helper()

	if view == firstView {
		p.open("about:blank")
		x.setFailures(fails)
		p.open(x.url + "#/" + view.route)

		return
	}

	p.must(`location.hash = "#/`+firstView.route+`"`, nil) // it may be open already
	p.awaitText("What has happened")
	x.Disconnect()
	x.setFailures(fails)
	p.visit("%s", view.route)
}

// requestsOf returns the requests that a view needs.
func (p *tab) requestsOf(x *proxy, view loadedView) []string {
	p.t.Helper()

	requests := map[string]bool{}
	p.show(x, view, func(request string) bool {
		requests[request] = true
		return false
	})
	p.awaitText(view.shown)
	x.setFailures(nil)

	return slices.Sorted(maps.Keys(requests))
}

// loadDespiteFailure fails a request until the page says so.
func (p *tab) loadDespiteFailure(x *proxy, view loadedView, failing string) {
	p.t.Helper()

	var hasFailed, isRepaired, isRepeated atomic.Bool
	p.show(x, view, func(request string) bool {
		switch {
		case isRepaired.Load():
			isRepeated.CompareAndSwap(false, request == failing)
			return false
		case request == failing:
			hasFailed.Store(true)
			return true
		}

		return request == "HEAD /" // postpones the reload
	})
	awaitTrue(p.t, failing+" has failed", &hasFailed)
	p.awaitText(retrying)

	isRepaired.Store(true)
	awaitTrue(p.t, "the page repeats "+failing, &isRepeated)
	p.awaitText(view.shown)
	await.NoError(p.t, "the notice of the failure is gone", func() error {
		return p.run(`if (/`+retrying+`/.test(document.body.innerText)) throw new Error(document.body.innerText)`, nil)
	})
}

func awaitTrue(t *testing.T, what string, flag *atomic.Bool) {
	t.Helper()

	await.NoError(t, what, func() error {
		if !flag.Load() {
			return errors.New("not yet")
		}
		return nil
	})
}

// A style sheet in the head of a document would keep the window blank while it loads.
func TestFileWithoutResponse(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	_, x := startClassroom(t)

	var hasHung atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/style.css" || hasHung.Swap(true) {
			x.serve(w, r)
			return
		}

		select {
		case <-r.Context().Done():
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(server.Close)

	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": hurryRetries + `
		const hurried = setTimeout;
		window.setTimeout = (run, delay) => (delay === 30_000 ? (window.expire = run) : hurried(run, delay));`}, nil)
	p.open(server.URL)
	p.awaitText("Loading")
	awaitTrue(t, "the request hangs", &hasHung)
	p.must(`await new Promise(requestAnimationFrame)`, nil) // the browser paints

	p.must(`
		while (!document.body.innerText.includes("Trying again")) {
			expire();
			await new Promise((resolve) => setTimeout(resolve, 0));
		}`, nil)
	p.awaitText("There is no block yet")
}
