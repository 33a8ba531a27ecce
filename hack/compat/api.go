package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/gorilla/websocket"
)

// networkTimeout limits the life of the network, and with it all requests. An idle host needs a second.
const networkTimeout = 2 * time.Minute

const manifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: compat}
spec:
  validators: [{name: alice, stake: 1}]
`

// A server does not list its routes, so a new route has to be added here before its release is recorded.
var (
	apiRoutes = []string{
		"GET /", "POST /", "OPTIONS /", "GET /version", "GET /state", "GET /client.js",
		"POST /status", // stands for the routes of all operations
	}
	monitoringRoutes = []string{"GET /metrics", "GET /healthz", "GET /readyz"}
)

var (
	addressLine = regexp.MustCompile(`ws://(\S+)/ws.*http://(\S+)/metrics`)
	quotedWord  = regexp.MustCompile(`"(\w+)"`)
)

// addNetwork runs a network with the program in dir, and adds the operations and routes of its node.
func (f features) addNetwork(ctx context.Context, dir string) error {
	ctx, stop := context.WithTimeout(ctx, networkTimeout)
	defer stop()

	var stderr bytes.Buffer
	up := exec.CommandContext(ctx, filepath.Join(dir, "posnet"), "up", "-f", "-",
		"--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0")
	up.Dir = dir
	up.Stdin = strings.NewReader(manifest)
	up.Stderr = &stderr
	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	up.WaitDelay = networkTimeout

	stdout, err := up.StdoutPipe()
	if err != nil {
		return err
	}
	if err := up.Start(); err != nil {
		return err
	}

	api, monitoring, err := readAddresses(stdout)
	if err == nil {
		err = f.addNode(ctx, api, monitoring)
	}

	stop()
	_ = up.Wait() // reports the interrupt
	if err != nil {
		return fmt.Errorf("read the API of posnet up: %w\n%s", err, &stderr)
	}
	return nil
}

func readAddresses(output io.Reader) (api, monitoring string, err error) {
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if match := addressLine.FindStringSubmatch(lines.Text()); match != nil {
			return match[1], match[2], nil
		}
	}
	return "", "", errors.Join(lines.Err(), fmt.Errorf("no line of the output matches %s", addressLine))
}

func (f features) addNode(ctx context.Context, api, monitoring string) error {
	conn, _, err := websocket.DefaultDialer.DialContext(ctx, "ws://"+api+"/ws", nil)
	if err != nil {
		return fmt.Errorf("connect to /ws: %w", err)
	}
	defer conn.Close()
	f["route api GET /ws"] = nil

	return errors.Join(
		f.addOperations(conn),
		f.addRoutes(ctx, "api", api, apiRoutes),
		f.addRoutes(ctx, "monitoring", monitoring, monitoringRoutes),
	)
}

func (f features) addRoutes(ctx context.Context, server, address string, routes []string) error {
	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, nil)
		if err != nil {
			return err
		}

		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		_ = response.Body.Close()

		if response.StatusCode != http.StatusNotFound && response.StatusCode != http.StatusMethodNotAllowed {
			f["route "+server+" "+route] = nil
		}
	}
	return nil
}

// addOperations adds the operations and arguments that a node lists in its responses to invalid requests.
func (f features) addOperations(conn *websocket.Conn) error {
	operations, err := listedNames(conn, `{"op":"?"}`, "must be one of ")
	if err != nil {
		return err
	}

	for _, op := range operations {
		arguments, err := listedNames(conn, fmt.Sprintf(`{"op":%q,"args":{"?":1}}`, op), "it takes ")
		if err != nil {
			return err
		}
		required, err := listedNames(conn, fmt.Sprintf(`{"op":%q}`, op), `following "args": `)
		if err != nil {
			return err
		}

		f["operation "+op] = attributes{"arguments": list(arguments), "required": list(required)}
	}
	return nil
}

// listedNames sends a request, and returns the quoted words after a marker in the error of the response.
func listedNames(conn *websocket.Conn, request, marker string) ([]string, error) {
	if err := conn.WriteMessage(websocket.TextMessage, []byte(request)); err != nil {
		return nil, err
	}

	var response struct{ Error string }
	if err := conn.ReadJSON(&response); err != nil {
		return nil, err
	}

	var names []string
	_, listed, _ := strings.Cut(response.Error, marker)
	for _, match := range quotedWord.FindAllStringSubmatch(listed, -1) {
		names = append(names, match[1])
	}
	return names, nil
}
