package page_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// The X displays that the test tries. A desktop expects the low numbers to be free.
const firstDisplay, lastDisplay = 71, 79

// webKit drives a page of WebKitGTK with WebDriver.
type webKit struct {
	t   *testing.T
	url string // of the driver, and then of its session
}

func startWebKit(t *testing.T, proxy string) driver {
	for _, program := range []string{"WebKitWebDriver", "Xvfb"} {
		if _, err := exec.LookPath(program); err != nil {
			suitetest.SkipMissing(t, program+" is not in the PATH: install it (on Debian, the packages webkit2gtk-driver and xvfb)")
		}
	}

	// The driver does not report a port that the system has chosen.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	listener.Close()

	// The browser must not use the desktop of the user.
	env := []string{"DISPLAY=" + startDisplay(t), "GDK_BACKEND=x11", "DBUS_SESSION_BUS_ADDRESS=disabled:"}
	startProgram(t, env, "WebKitWebDriver", "--port="+strings.TrimPrefix(address, "127.0.0.1:"))

	w := &webKit{t: t, url: "http://" + address}
	await.NoError(t, "WebKitWebDriver listens", func() error { return w.try(http.MethodGet, "/status", nil, nil) })
	w.startSession(proxy)

	return w
}

// startDisplay starts an X server and returns its name. WebKitGTK has no headless mode.
func startDisplay(t *testing.T) string {
	for number := firstDisplay; number <= lastDisplay; number++ {
		display := fmt.Sprintf(":%d", number)
		log := startProgram(t, nil, "Xvfb", display, "-displayfd", "1", "-nolisten", "tcp")

		if isReady := awaitOutput(t, log, `(?m)^(\d+)$|Fatal server error`)[1] != ""; isReady {
			return display
		}
	}

	t.Fatalf("Xvfb cannot use any display from :%d to :%d", firstDisplay, lastDisplay)
	return ""
}

// startSession starts the browser, and closes it at the end of the test.
func (w *webKit) startSession(proxy string) {
	capabilities := map[string]any{"proxy": map[string]string{"proxyType": "manual", "httpProxy": proxy, "sslProxy": proxy}}

	var session struct{ SessionID string }
	w.call(http.MethodPost, "/session", map[string]any{"capabilities": map[string]any{"alwaysMatch": capabilities}}, &session)
	w.url += "/session/" + session.SessionID
	w.t.Cleanup(func() { w.call(http.MethodDelete, "", nil, nil) })

	// The toolbar keeps the window somewhat wider.
	w.call(http.MethodPost, "/window/rect", map[string]any{"width": phoneScreen.width, "height": 844}, nil)
}

// call is like try, but fails the test after an error.
func (w *webKit) call(method, path string, params map[string]any, into any) {
	w.t.Helper()

	if err := w.try(method, path, params, into); err != nil {
		w.t.Fatal(err)
	}
}

// try sends a command and decodes the value of its response.
func (w *webKit) try(method, path string, params map[string]any, into any) error {
	body, err := json.Marshal(params)
	if err != nil {
		return err
	}
	request, err := http.NewRequest(method, w.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}

	client := http.Client{Timeout: await.Timeout}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	var out struct{ Value json.RawMessage }
	if err := json.NewDecoder(response.Body).Decode(&out); err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}

	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s", method, path, out.Value)
	}
	return decodeResult(string(out.Value), into)
}

func (w *webKit) open(address string) {
	w.t.Helper()
	w.call(http.MethodPost, "/url", map[string]any{"url": address}, nil)
}

func (w *webKit) run(body string, into any) error {
	var result string
	params := map[string]any{"script": "return " + jsonScript(body), "args": []any{}}
	if err := w.try(http.MethodPost, "/execute/sync", params, &result); err != nil {
		return err
	}

	return decodeResult(result, into)
}
