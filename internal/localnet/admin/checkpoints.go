package admin

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/posnet/posnet/node/types"
)

// Checkpoint describes a saved state of all nodes of a network.
type Checkpoint struct {
	Name      string     `json:"name"`
	NetworkID types.Hash `json:"networkId"`
	Height    uint64     `json:"height"`
	Time      time.Time  `json:"time"`              // when it was saved
	Stopped   []string   `json:"stopped,omitempty"` // the validators that the user had stopped
	IsPaused  bool       `json:"paused,omitempty"`  // the edits that the pause held back are not saved
}

// CheckpointResult is the result of saving a checkpoint, or of going back to one.
type CheckpointResult struct {
	Checkpoint
	Warnings []string `json:"warnings,omitempty"`
}

// CheckpointList has the checkpoints of a network, the oldest first.
type CheckpointList struct {
	Checkpoints []Checkpoint `json:"checkpoints"`
	Warnings    []string     `json:"warnings,omitempty"` // about those that cannot be read
}

// Checkpoints are those of one network, which may be running or stopped.
type Checkpoints interface {
	// Save adds a checkpoint. If the name is empty, it chooses one.
	Save(ctx context.Context, name string) (CheckpointResult, error)
	// Revert takes all nodes back to a checkpoint, or none.
	Revert(ctx context.Context, name string) (CheckpointResult, error)
	List(ctx context.Context) (CheckpointList, error)
	Delete(ctx context.Context, name string) error
}

func addCheckpointRoutes(mux *http.ServeMux, c Checkpoints) {
	handle := func(method string, f func(ctx context.Context, name string) (any, error)) {
		mux.Handle("POST /checkpoints/"+method, serveCall(func(r *http.Request) (any, error) {
			return f(r.Context(), r.FormValue("name"))
		}))
	}

	handle("save", func(ctx context.Context, name string) (any, error) { return c.Save(ctx, name) })
	handle("revert", func(ctx context.Context, name string) (any, error) { return c.Revert(ctx, name) })
	handle("list", func(ctx context.Context, _ string) (any, error) { return c.List(ctx) })
	handle("delete", func(ctx context.Context, name string) (any, error) { return nil, c.Delete(ctx, name) })
}

// Checkpoints returns those of the network.
func (n *Network) Checkpoints() Checkpoints { return checkpointClient{n} }

type checkpointClient struct{ network *Network }

func (c checkpointClient) Save(ctx context.Context, name string) (saved CheckpointResult, err error) {
	err = c.network.call(ctx, "/checkpoints/save", url.Values{"name": {name}}, &saved)
	return saved, err
}

func (c checkpointClient) Revert(ctx context.Context, name string) (restored CheckpointResult, err error) {
	err = c.network.call(ctx, "/checkpoints/revert", url.Values{"name": {name}}, &restored)
	return restored, err
}

func (c checkpointClient) List(ctx context.Context) (all CheckpointList, err error) {
	err = c.network.call(ctx, "/checkpoints/list", nil, &all)
	return all, err
}

func (c checkpointClient) Delete(ctx context.Context, name string) error {
	return c.network.call(ctx, "/checkpoints/delete", url.Values{"name": {name}}, new(any))
}
