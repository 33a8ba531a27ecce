package localnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/posnet/posnet/internal/control/mining"
)

// TestDirEnv is the variable in which posnet test passes the parent of its network's directory to the user's command.
// POSNET_DIR would also redirect the networks that the command starts.
const TestDirEnv = "POSNET_TEST_DIR"

// miningUpdate is a line of the response to a request to mine. Only the last one has no progress.
type miningUpdate struct {
	Progress *mining.Progress `json:"progress,omitempty"`
	Error    string           `json:"error,omitempty"`
}

// serveMining mines for as long as the client stays connected.
func serveMining(mine mining.Func) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		send := func(u miningUpdate) { // fails only if the client is gone
			_ = json.NewEncoder(w).Encode(u)
			_ = http.NewResponseController(w).Flush()
		}

		blocks, err := strconv.ParseUint(r.FormValue("blocks"), 10, 64)
		if err == nil {
			err = mine(r.Context(), blocks, func(p mining.Progress) { send(miningUpdate{Progress: &p}) })
		}

		var result miningUpdate
		if err != nil {
			result.Error = err.Error()
		}
		send(result)
	}
}

// Mine is a mining.Func.
func (n *Network) Mine(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
	response, err := n.send(ctx, http.MethodPost, fmt.Sprintf("/mine?blocks=%d", blocks))
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("network %s: %w", n.Name, errUnsupported)
	}

	for lines := json.NewDecoder(response.Body); ; {
		var u miningUpdate
		switch err := lines.Decode(&u); {
		case err != nil:
			return fmt.Errorf("network %s no longer responds: %w", n.Name, err)
		case u.Error != "":
			return errors.New(u.Error)
		case u.Progress == nil:
			return nil
		}
		report(*u.Progress)
	}
}
