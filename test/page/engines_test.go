package page_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/relaytest"
)

var allEngines = flag.Bool("engines", false, "run TestEngines, which needs WebKit and Firefox")

// phoneHost is no secure context, like the address of a teacher's laptop. Every loopback address would be one.
const phoneHost = "phone.test"

// Each browser on an iPhone uses WebKit.
func TestEngines(t *testing.T) {
	if !*allEngines {
		t.Skip("runs in make test-long PART=engines, or with -engines")
	}

	for _, engine := range []struct {
		name  string
		start func(t *testing.T, proxy string) driver
	}{
		{"Chromium", startChromium},
		{"WebKit", startWebKit},
		{"Firefox", startFirefox},
	} {
		t.Run(engine.name, func(t *testing.T) {
			node, _ := startClassroom(t)
			node.Stop()
			node.Config.AllowedHosts = []string{phoneHost}
			node.Start()

			host := strings.Replace(node.Addresses().API, "127.0.0.1", phoneHost, 1)
			p := &document{t: t, driver: engine.start(t, startForwardProxy(t, host, node.Addresses().API))}
			p.open("http://" + host + "/#/join")
			p.playStudent()
		})
	}
}

// playStudent needs no other records, because a guest causes blocks.
func (p *document) playStudent() {
	p.click("Enter the draw")
	name := p.awaitText(ownGuest)[1]
	p.must(`if (isSecureContext !== false) throw new Error("the page is in a secure context")`, nil)

	p.click("Wallet")
	p.click("Get tokens")
	p.awaitText(`\s1,000 tokens`)

	p.fill("receiver", "dev1")
	p.fill("amount", "30")
	p.click("Send")
	p.awaitText(`\s970 tokens`)

	p.must(`window.isOld = true; setTimeout(() => location.reload());`, nil)
	await.NoError(p.t, "the reload", func() error {
		return p.run(`if (window.isOld) throw new Error("the old page is shown")`, nil)
	})
	p.awaitText(`\s970 tokens.*→ dev1\s+30`)
	p.click("Join")
	p.awaitText("You are in the draw.*" + name)

	p.must(`location.hash = "#/draw/2"`, nil)
	p.awaitText("Recomputed in your browser")
}

// startChromium needs no proxy: its flags map the names below .test to the loopback address, and resolve no others.
func startChromium(t *testing.T, _ string) driver {
	p := newTab(t)
	p.resize(phoneScreen)

	return p
}

// startForwardProxy returns HOST:PORT of an HTTP proxy that leads one host to a node. It refuses all other hosts,
// so that a browser cannot reach its vendor.
func startForwardProxy(t *testing.T, host, node string) string {
	relay := &relaytest.Relay{}
	relay.Start(t, node)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Host != host:
			t.Logf("the proxy has refused %s", r.Host)
			w.WriteHeader(http.StatusForbidden)
		case r.Method == http.MethodConnect:
			tunnel(w, node)
		default:
			relay.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)

	return server.Listener.Addr().String()
}

// tunnel serves a CONNECT request, with which a browser begins a websocket. It returns when one side has closed.
func tunnel(w http.ResponseWriter, target string) {
	node, err := net.Dial("tcp", target)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer node.Close()

	client, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()

	// The browser reports any failure from here on.
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(node, buffered)
		node.Close()
	}()
	_, _ = io.Copy(client, node)
}

// startProgram runs a program with an empty home directory until the test ends. It returns the file with its output.
func startProgram(t *testing.T, env []string, name string, args ...string) (log string) {
	t.Helper()

	home := t.TempDir()
	output, err := os.Create(filepath.Join(home, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()

	cmd := exec.Command(name, args...)
	cmd.Env = slices.Concat(os.Environ(), []string{"HOME=" + home}, env)
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		// After SIGKILL, child processes and sockets could remain.
		_ = cmd.Process.Signal(syscall.SIGTERM)
		defer time.AfterFunc(await.Timeout, func() { _ = cmd.Process.Kill() }).Stop()
		_ = cmd.Wait()

		if text, err := os.ReadFile(output.Name()); err == nil && t.Failed() {
			t.Logf("the output of %s: %.4000s", name, text)
		}
	})
	return output.Name()
}

// awaitOutput waits until the output of a program matches a pattern, and returns the match.
func awaitOutput(t *testing.T, log, pattern string) (match []string) {
	t.Helper()

	re := regexp.MustCompile(pattern)
	await.NoError(t, "the program prints "+pattern, func() error {
		text, err := os.ReadFile(log)
		if match = re.FindStringSubmatch(string(text)); match == nil {
			return cmp.Or(err, errors.New("it has not"))
		}
		return nil
	})
	return match
}

// jsonScript turns the body of an async function into an expression whose promise has the result as JSON.
func jsonScript(body string) string {
	return fmt.Sprintf("(async () => {%s})().then((result) => JSON.stringify(result ?? null))", body)
}

// decodeResult decodes JSON, unless into is nil.
func decodeResult(text string, into any) error {
	if into == nil {
		return nil
	}
	return json.Unmarshal([]byte(text), into)
}
