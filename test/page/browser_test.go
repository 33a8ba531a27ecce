// Package page_test drives the node's web page with a real browser.
package page_test

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// browser is a Chromium that all tests of the package share. The tests use the DevTools protocol
// directly, because they need only a few methods.
type browser struct {
	process  *exec.Cmd
	profile  string
	endpoint *url.URL // of the DevTools protocol

	mu          sync.Mutex
	idleWindows []string // the targets of tests that have ended
}

// findBrowser returns the path of the program, or "" if none is installed.
func findBrowser() string {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if program, err := exec.LookPath(name); err == nil {
			return program
		}
	}
	return ""
}

// leanFlags save about half of the processor time, mostly that of new processes for each navigation. A browser
// ignores the names that it does not know.
var leanFlags = []string{
	"--disable-extensions",
	"--disable-component-extensions-with-background-pages",
	"--disable-site-isolation-trials",
	"--force-prefers-reduced-motion",
	"--disable-features=BackForwardCache,ProactivelySwapBrowsingInstance,RenderDocument,SpareRendererForSitePerProcess," +
		"InitialWebUI,PreloadTopChromeWebUI,WebUIOmniboxAimPopup,WebUIOmniboxPopup,WebUIReloadButton," +
		"MediaRouter,OptimizationHints,Translate",
}

// started is the browser once a test has needed it.
var started *browser

var startBrowser = sync.OnceValues(func() (*browser, error) {
	program := findBrowser()
	profile, err := os.MkdirTemp("", "posnet-page-")
	if err != nil {
		return nil, err
	}
	args := []string{
		"--headless=new", "--remote-debugging-port=0", "--user-data-dir=" + profile, "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run",
		"--disable-background-networking", "--disable-component-update",
		"--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "about:blank",
	}
	args = slices.Concat(leanFlags, args)
	if os.Geteuid() == 0 {
		args = append([]string{"--no-sandbox"}, args...) // required for root
	}
	b := &browser{process: exec.Command(program, args...), profile: profile}
	stderr, err := b.process.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := b.process.Start(); err != nil {
		return nil, err
	}
	started = b

	var log strings.Builder
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if _, address, ok := strings.Cut(lines.Text(), "DevTools listening on "); ok {
			at, err := url.Parse(address)
			if err != nil {
				return nil, err
			}
			b.endpoint = at
			go func() {
				for lines.Scan() { // otherwise the browser would block on a full pipe
				}
			}()
			return b, nil
		}
		log.WriteString(lines.Text() + "\n")
	}
	return nil, fmt.Errorf("cannot start %s: %s", program, log.String())
})

func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "3"); err != nil { // tests wait for the page's refreshes
		panic(err)
	}

	code := m.Run()
	if b := started; b != nil {
		_ = b.process.Process.Kill()
		_ = b.process.Wait()
		_ = os.RemoveAll(b.profile)
	}
	os.Exit(code)
}

// driver controls one page of any browser.
type driver interface {
	// open starts to load an address.
	open(address string)

	// run evaluates the body of an async function and decodes its result.
	run(body string, into any) error
}

// document has the helpers that work in every browser.
type document struct {
	driver
	t        *testing.T
	problems []string // exceptions and errors that Chromium reported
}

// tab is one page of Chromium.
type tab struct {
	document
	ws     *websocket.Conn
	lastID int

	clickedAt time.Time // of the last event of the mouse
}

// newTab opens an empty page. It has a window of its own, because a tab in the background stops refreshing.
func newTab(t *testing.T) *tab {
	t.Helper()

	if findBrowser() == "" {
		suitetest.SkipMissing(t, "no browser found: install Chromium or Chrome (on Debian, the package chromium)")
	}
	b, err := startBrowser()
	if err != nil {
		t.Fatal(err)
	}

	window := b.takeWindow(t)
	p := connectTarget(t, "ws://"+b.endpoint.Host+"/devtools/page/"+window)
	t.Cleanup(func() { b.releaseWindow(p, window) })

	for _, domain := range []string{"Page", "Runtime", "Log"} {
		p.call(domain+".enable", nil, nil)
	}
	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": fmt.Sprintf(claimStorage, t.Name())}, nil)

	return p
}

// claimStorage takes the name of a test, and deletes what other tests have stored. Nodes often get the port of an
// earlier test, whose wallet and chain the page would remember.
const claimStorage = `
	for (const area of location.protocol === "http:" ? [localStorage, sessionStorage] : []) {
		const test = %q;
		if (area.getItem("test") !== test) area.clear();
		area.setItem("test", test);
	}`

// takeWindow returns the target of an unused window. A new one costs more processor time than most tests.
func (b *browser) takeWindow(t *testing.T) string {
	t.Helper()

	b.mu.Lock()
	defer b.mu.Unlock()

	if len(b.idleWindows) > 0 {
		window := b.idleWindows[0]
		b.idleWindows = b.idleWindows[1:]
		return window
	}

	var target struct{ TargetID string }
	control := connectTarget(t, b.endpoint.String())
	control.call("Target.createTarget", map[string]any{"url": "about:blank", "newWindow": true}, &target)

	return target.TargetID
}

// releaseWindow empties a window for the next test. Emulations and injected scripts end with the connection.
func (b *browser) releaseWindow(p *tab, window string) {
	if p.t.Failed() { // its page may hang
		_ = p.ws.WriteJSON(map[string]any{"id": -1, "method": "Page.close"})
		return
	}

	p.call("Page.navigate", map[string]any{"url": "about:blank"}, nil)
	p.call("Input.dispatchMouseEvent", map[string]any{"type": "mouseMoved", "x": 0, "y": 0}, nil) // or it could pause the next strip
	p.call("Runtime.discardConsoleEntries", nil, nil)
	p.call("Log.clear", nil, nil)
	p.ws.Close()

	b.mu.Lock()
	defer b.mu.Unlock()
	b.idleWindows = append(b.idleWindows, window)
}

// connectTarget connects to the browser or to one of its pages, until the end of the test.
func connectTarget(t *testing.T, address string) *tab {
	t.Helper()

	ws, _, err := websocket.DefaultDialer.Dial(address, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ws.Close() })

	p := &tab{ws: ws}
	p.document = document{driver: p, t: t}

	return p
}

// call is like try, but fails the test after an error.
func (p *tab) call(method string, params map[string]any, into any) {
	p.t.Helper()
	if err := p.try(method, params, into); err != nil {
		p.t.Fatal(err)
	}
}

// try calls a method of the DevTools protocol, and stores problems that the browser reports
// meanwhile. It returns the error of the browser: a script fails, for example, if the page reloads.
func (p *tab) try(method string, params map[string]any, into any) error {
	p.t.Helper()
	p.lastID++
	if err := p.ws.WriteJSON(map[string]any{"id": p.lastID, "method": method, "params": params}); err != nil {
		p.t.Fatal(err)
	}
	for {
		if err := p.ws.SetReadDeadline(time.Now().Add(await.Timeout)); err != nil {
			p.t.Fatal(err)
		}
		var m struct {
			ID     int
			Method string
			Params json.RawMessage
			Result json.RawMessage
			Error  *struct{ Message string }
		}
		if err := p.ws.ReadJSON(&m); err != nil {
			p.t.Fatalf("%s: %v", method, err)
		}
		switch {
		case m.Method == "Runtime.exceptionThrown", m.Method == "Log.entryAdded" && strings.Contains(string(m.Params), `"level":"error"`):
			p.problems = append(p.problems, string(m.Params))
		case m.ID != p.lastID:
		case m.Error != nil:
			return fmt.Errorf("%s: %s", method, m.Error.Message)
		default:
			if into != nil {
				if err := json.Unmarshal(m.Result, into); err != nil {
					return fmt.Errorf("%s: %w in %.300s", method, err, m.Result)
				}
			}
			return nil
		}
	}
}

func (p *tab) run(body string, into any) error {
	p.t.Helper()
	var out struct {
		Result struct {
			Value json.RawMessage
		}
		ExceptionDetails *struct {
			Text      string
			Exception struct{ Description string }
		}
	}
	err := p.try("Runtime.evaluate", map[string]any{"expression": "(async () => {" + body + "})()", "awaitPromise": true, "returnByValue": true, "userGesture": true}, &out)
	if err != nil {
		return err
	}
	if e := out.ExceptionDetails; e != nil {
		return fmt.Errorf("%s %s", e.Text, e.Exception.Description)
	}
	if into == nil || out.Result.Value == nil {
		return nil
	}
	return json.Unmarshal(out.Result.Value, into)
}

// must is like run, but fails the test after an error.
func (p *document) must(body string, into any) {
	p.t.Helper()
	if err := p.run(body, into); err != nil {
		p.t.Fatalf("%.300s: %v", body, err)
	}
}

// awaitText waits until the visible text matches a pattern, and returns the match.
func (p *document) awaitText(pattern string) (match []string) {
	p.t.Helper()
	re := regexp.MustCompile("(?s)" + pattern)
	await.NoError(p.t, "the page shows "+pattern, func() error {
		var text string
		if err := p.run(`return document.body?.innerText ?? ""`, &text); err != nil {
			return err
		}
		if match = re.FindStringSubmatch(text); match == nil {
			var address string
			_ = p.run(`return location.href`, &address) // only for the message
			return fmt.Errorf("the text of %s is %.2000s; the browser reports %.600s", address, text, p.problems)
		}
		return nil
	})
	return match
}

// click clicks the first visible button or link that has a text.
func (p *document) click(text string) {
	p.t.Helper()
	await.NoError(p.t, "clicking "+text, func() error {
		return p.run(fmt.Sprintf(`
			const all = [...document.querySelectorAll("button, a, summary")];
			const one = all.find((e) => e.textContent.trim() === %q && !e.disabled && e.checkVisibility());
			if (!one) throw new Error("not found");
			one.click();`, text), nil)
	})
}

// fill enters text into a field.
func (p *document) fill(name, text string) {
	p.t.Helper()
	p.must(fmt.Sprintf(`
		const field = document.querySelector("[name=%s]");
		field.value = %q;
		field.dispatchEvent(new Event("input", { bubbles: true }));`, name, text), nil)
}

func (p *tab) open(address string) {
	p.t.Helper()
	p.call("Page.navigate", map[string]any{"url": "about:blank"}, nil)

	// The call returns before the page is replaced, and a late replacement could cancel the next navigation.
	await.NoError(p.t, "the window is empty", func() error {
		return p.run(`if (location.href !== "about:blank") throw new Error(location.href)`, nil)
	})
	p.call("Page.navigate", map[string]any{"url": address}, nil)
}

// screen is a width in pixels and a color scheme.
type screen struct {
	width  int
	scheme string
}

func (p *tab) resize(s screen) {
	p.t.Helper()
	p.setViewport(s.width, 844)
	p.call("Emulation.setEmulatedMedia", map[string]any{"features": []map[string]string{{"name": "prefers-color-scheme", "value": s.scheme}}}, nil)
}

func (p *tab) setViewport(width, height int) {
	p.t.Helper()

	metrics := map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600}
	p.call("Emulation.setDeviceMetricsOverride", metrics, nil)
}

// checkProblems fails the test if the browser reported an exception, a missing file or a
// violation of the content security policy.
func (p *tab) checkProblems() {
	p.t.Helper()
	p.must("", nil)
	for _, problem := range p.problems {
		p.t.Errorf("the browser reports %.600s", problem)
	}
	p.problems = nil
}
