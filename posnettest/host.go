package posnettest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
)

// commandHost is a posnet up that runs commands itself, which saves the start of a process.
type commandHost struct {
	Address  string `json:"address"`
	Token    string `json:"token"`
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

// direct ignores proxies, and a default transport that a test has replaced.
var direct = http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// run is like exec.Cmd.Run.
func (h commandHost) run(args []string, stdout, stderr io.Writer) error {
	target := "http://" + h.Address + "/run?" + url.Values{"arg": args}.Encode()
	request, err := http.NewRequestWithContext(context.Background(), http.MethodPost, target, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+h.Token)

	response, err := direct.Do(request)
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
