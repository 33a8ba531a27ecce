package commands

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
)

const saveTimeout = time.Minute

// ScreenControl has the commands of the live screen.
type ScreenControl struct {
	commands *Commands
	saved    atomic.Pointer[string] // path of the last snapshot
}

// NewScreenControl returns an implementation of screen.Control.
func NewScreenControl(c *Commands) *ScreenControl { return &ScreenControl{commands: c} }

// Faults implements the optional interface of the screen.
func (c *ScreenControl) Faults() (context.Context, livefault.Target) {
	return c.commands.env.lifetime, c.commands.faults
}

// Stop kills a validator.
func (c *ScreenControl) Stop(name string) error { return c.commands.faults.stopValidator(name) }

// Start starts a validator, and waits until it is ready.
func (c *ScreenControl) Start(name string) error { return c.commands.faults.startValidator(name) }

// Save writes the accounts of the network to a file next to the network's directory.
func (c *ScreenControl) Save() error {
	ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
	defer cancel()

	env := c.commands.env
	s, err := supervisor.FetchSnapshot(ctx, env.network.State().Network)
	if err != nil {
		return fmt.Errorf("cannot save the accounts: %w", err)
	}

	name := fmt.Sprintf("%s-%d", s.Name, s.Height)
	path := filepath.Join(filepath.Dir(env.Dir.Path()), name+".yaml")
	if err := atomicfile.Write(path, manifest.EncodeSnapshot(name, s), 0o600); err != nil {
		return err
	}

	c.saved.Store(&path)
	env.Journal.Report(s.Name, fmt.Sprintf("saved %d accounts to %s", len(s.Accounts), path))
	return nil
}

// Restore starts a new chain with the accounts that were saved last.
func (c *ScreenControl) Restore() error {
	path := c.saved.Load()
	if path == nil {
		return errors.New("no accounts are saved: save them first")
	}
	return c.commands.editor.reset(*path)
}
