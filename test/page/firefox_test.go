package page_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// firefoxPreferences takes the host and the port of a proxy, which Firefox must never bypass. Under remote control,
// Firefox itself switches off updates and most other services.
const firefoxPreferences = `
user_pref("network.proxy.type", 1);
user_pref("network.proxy.http", %[1]q);
user_pref("network.proxy.http_port", %[2]s);
user_pref("network.proxy.ssl", %[1]q);
user_pref("network.proxy.ssl_port", %[2]s);
user_pref("network.proxy.allow_bypass", false);
user_pref("network.proxy.failover_direct", false);
user_pref("network.dns.disabled", true);
user_pref("network.trr.mode", 5);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("datareporting.healthreport.uploadEnabled", false);
user_pref("datareporting.usage.uploadEnabled", false);
user_pref("media.gmp-manager.updateEnabled", false);
user_pref("media.gmp-manager.url", "data:,");
user_pref("media.gmp-manager.chromium-update-url", "data:,");
user_pref("extensions.systemAddon.update.enabled", false);
user_pref("services.settings.server", "data:,#remote-settings-dummy/v1");
`

// firefox drives a page with WebDriver BiDi, which Firefox serves without geckodriver.
type firefox struct {
	t       *testing.T
	ws      *websocket.Conn
	lastID  int
	context string // the id of the page
}

func startFirefox(t *testing.T, proxy string) driver {
	if _, err := exec.LookPath("firefox"); err != nil {
		suitetest.SkipMissing(t, "firefox is not in the PATH: install it (on Debian, the package firefox-esr)")
	}

	host, port, err := net.SplitHostPort(proxy)
	if err != nil {
		t.Fatal(err)
	}
	profile := t.TempDir()
	if err := os.WriteFile(filepath.Join(profile, "user.js"), fmt.Appendf(nil, firefoxPreferences, host, port), 0o600); err != nil {
		t.Fatal(err)
	}

	// Without the first variable, Firefox ignores services.settings.server.
	env := []string{"MOZ_DISABLE_NONLOCAL_CONNECTIONS=1", "MOZ_CRASHREPORTER_DISABLE=1"}
	log := startProgram(t, env, "firefox", "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port=0")
	address := awaitOutput(t, log, `WebDriver BiDi listening on (\S+)\n`)[1]

	f := &firefox{t: t, ws: connectTarget(t, address+"/session").ws}
	f.call("session.new", map[string]any{"capabilities": map[string]any{}}, nil)

	var page struct{ Context string }
	f.call("browsingContext.create", map[string]any{"type": "tab"}, &page)
	f.context = page.Context

	viewport := map[string]int{"width": phoneScreen.width, "height": 844}
	f.call("browsingContext.setViewport", map[string]any{"context": f.context, "viewport": viewport}, nil)

	return f
}

// call is like try, but fails the test after an error.
func (f *firefox) call(method string, params map[string]any, into any) {
	f.t.Helper()

	if err := f.try(method, params, into); err != nil {
		f.t.Fatal(err)
	}
}

// try sends a command and returns the error of the browser. The session has no events, so the next message is the response.
func (f *firefox) try(method string, params map[string]any, into any) error {
	f.t.Helper()

	f.lastID++
	if err := f.ws.WriteJSON(map[string]any{"id": f.lastID, "method": method, "params": params}); err != nil {
		f.t.Fatal(err)
	}
	if err := f.ws.SetReadDeadline(time.Now().Add(await.Timeout)); err != nil {
		f.t.Fatal(err)
	}

	var response struct {
		Error, Message string
		Result         json.RawMessage
	}
	if err := f.ws.ReadJSON(&response); err != nil {
		f.t.Fatalf("%s: %v", method, err)
	}

	if response.Error != "" {
		return fmt.Errorf("%s: %s: %s", method, response.Error, response.Message)
	}
	return decodeResult(string(response.Result), into)
}

func (f *firefox) open(address string) {
	f.t.Helper()
	f.call("browsingContext.navigate", map[string]any{"context": f.context, "url": address, "wait": "complete"}, nil)
}

func (f *firefox) run(body string, into any) error {
	f.t.Helper()

	var out struct {
		Result           struct{ Value string }
		ExceptionDetails *struct{ Text string }
	}
	params := map[string]any{"expression": jsonScript(body), "target": map[string]string{"context": f.context}, "awaitPromise": true}
	if err := f.try("script.evaluate", params, &out); err != nil {
		return err
	}

	if out.ExceptionDetails != nil {
		return errors.New(out.ExceptionDetails.Text)
	}
	return decodeResult(out.Result.Value, into)
}
