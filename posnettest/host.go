package posnettest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// commandHost is a posnet up that runs commands itself, which saves the start of a process.
type commandHost struct {
	Address  netip.AddrPort `json:"address"`
	Token    string         `json:"token"`
	commands []string
}

// findHost reads the address and the token of a posnet up from the directory of its network.
func findHost(info networkInfo) (commandHost, error) {
	h := commandHost{commands: info.Commands}

	text, err := os.ReadFile(filepath.Join(info.Dir, "control.json"))
	if err == nil {
		err = json.Unmarshal(text, &h)
	}
	return h, err
}

func (h commandHost) runs(command string) bool { return slices.Contains(h.commands, command) }

// request sends a method and a path. If ctx ends, it interrupts the request, and still waits for the response.
func (h commandHost) request(ctx context.Context, target string, result any) error {
	conn, err := new(net.Dialer).DialTCP(ctx, "tcp", netip.AddrPort{}, h.Address)
	if err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}
	defer conn.Close()

	fmt.Fprintf(conn, "%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n", target, h.Token)
	stop := context.AfterFunc(ctx, func() { // these calls fail only if the request has ended
		_ = conn.CloseWrite()
		if errors.Is(ctx.Err(), context.DeadlineExceeded) { // the test fails anyway, and the process may be suspended
			_ = conn.SetReadDeadline(time.Now().Add(interruptTimeout))
		}
	})
	defer stop()

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}
	defer response.Body.Close()

	if err := json.NewDecoder(response.Body).Decode(result); err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}
	return nil
}

// run is like exec.Cmd.Run. If ctx ends, it interrupts the command, and still waits for its end.
func (h commandHost) run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	var result struct {
		Stdout, Stderr string
		ExitCode       int
	}
	if err := h.request(ctx, "POST /run?"+url.Values{"arg": args}.Encode(), &result); err != nil {
		return err
	}

	fmt.Fprint(stderr, result.Stderr)
	fmt.Fprint(stdout, result.Stdout)
	if result.ExitCode != 0 {
		return fmt.Errorf("exit status %d", result.ExitCode)
	}
	return nil
}

// infoTimeout limits a request that takes a millisecond.
const infoTimeout = 30 * time.Second

// info returns the current nodes.
func (h commandHost) info() (info networkInfo, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), infoTimeout)
	defer cancel()

	err = h.request(ctx, "GET /info", &info)
	return info, err
}

// findSurroundingUp returns the "posnet up -- COMMAND" that runs this process, if it has the nodes with these URLs.
func findSurroundingUp(urls []string) (info networkInfo, host commandHost, isFound bool) {
	if json.Unmarshal([]byte(os.Getenv("POSNET_UP")), &info) != nil || !slices.Equal(info.urls(), urls) {
		return info, host, false
	}

	host, err := findHost(info) // a container can have the variable without the files
	return info, host, err == nil
}
