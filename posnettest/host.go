package posnettest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
)

// commandHost is a posnet up that runs commands itself, which saves the start of a process.
type commandHost struct {
	Address  netip.AddrPort `json:"address"`
	Token    string         `json:"token"`
	commands []string
}

// findHost returns a host without commands if the program is too old for them.
func findHost(info networkInfo) (commandHost, error) {
	h := commandHost{commands: info.Commands}
	if len(h.commands) == 0 {
		return h, nil
	}

	text, err := os.ReadFile(filepath.Join(info.Dir, "control.json"))
	if err == nil {
		err = json.Unmarshal(text, &h)
	}
	return h, err
}

func (h commandHost) runs(command string) bool { return slices.Contains(h.commands, command) }

// run is like exec.Cmd.Run. If ctx ends, it interrupts the command, and still waits for its end.
func (h commandHost) run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	conn, err := new(net.Dialer).DialTCP(ctx, "tcp", netip.AddrPort{}, h.Address)
	if err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}
	defer conn.Close()

	fmt.Fprintf(conn, "POST /run?%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n", url.Values{"arg": args}.Encode(), h.Token)
	stop := context.AfterFunc(ctx, func() { _ = conn.CloseWrite() }) // fails only if the command has ended
	defer stop()

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}
	defer response.Body.Close()

	var result struct {
		Stdout, Stderr string
		ExitCode       int
	}
	if err := json.NewDecoder(response.Body).Decode(&result); err != nil {
		return fmt.Errorf("the network does not respond: %w", err)
	}

	fmt.Fprint(stderr, result.Stderr)
	fmt.Fprint(stdout, result.Stdout)
	if result.ExitCode != 0 {
		return fmt.Errorf("exit status %d", result.ExitCode)
	}
	return nil
}

// findSurroundingUp returns the "posnet up -- COMMAND" that runs this process, if it has the nodes with these URLs.
func findSurroundingUp(urls []string) (info networkInfo, host commandHost, isFound bool) {
	if json.Unmarshal([]byte(os.Getenv("POSNET_UP")), &info) != nil || !slices.Equal(info.urls(), urls) {
		return info, host, false
	}

	host, err := findHost(info) // a container can have the variable without the files
	return info, host, err == nil
}
