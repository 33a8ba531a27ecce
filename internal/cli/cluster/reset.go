package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/quantity"
)

// withdrawalTimeout limits the cleanup after an error or an interrupt.
const withdrawalTimeout = 10 * time.Second

var errOtherChain = errors.New("not reset: the network has got another chain meanwhile")

type resetFlags struct {
	*cluster
	snapshot string
	yes      bool
	timeout  time.Duration
	format   output.Format[resetResult]
}

// resetResult has the names of posnet reset where both have a field.
type resetResult struct {
	Name         string   `json:"name"`
	Namespace    string   `json:"namespace"`
	ID           string   `json:"networkId"`
	PreviousID   string   `json:"previousNetworkId"`
	URL          string   `json:"url,omitempty"`
	Snapshot     string   `json:"snapshot,omitempty"` // the PosSnapshot of --snapshot
	IsHibernated bool     `json:"hibernated,omitempty"`
	Warnings     []string `json:"warnings,omitempty"`
}

func newReset(c *cluster) *cobra.Command {
	f := resetFlags{cluster: c}
	cmd := &cobra.Command{
		Use:   "reset [NETWORK]",
		Short: "Delete the chain of a network, and start a new one",
		Long: `Delete the chain, the volumes and the keys of a network, and wait until its new
chain is ready. The network keeps its name, its spec and its addresses, and gets
a new id. Nothing is deleted if the operator sees that the next cannot start.

The command only sets spec.reset. To change the genesis, too, set that field
yourself in the same edit. If the command ends before the operator has begun, it
withdraws its request. After that, the reset continues without the command.`,
		Example: `  kubectl posnet reset quickstart

  # return to saved accounts
  kubectl posnet snapshot save monday > monday.yaml
  kubectl posnet reset quickstart --snapshot monday.yaml --yes`,
		Args: usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}

	flags := cmd.Flags()
	flags.StringVar(&f.snapshot, "snapshot", "", "accounts of the new chain: a file from snapshot save, - for standard input, or possnapshot/NAME")
	flags.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation")
	flags.DurationVar(&f.timeout, "timeout", 10*time.Minute, "time to wait for the new chain")
	f.format.AddFlag(cmd)

	return cmd
}

func (f *resetFlags) run(cmd *cobra.Command) error {
	if f.timeout <= 0 {
		return usage.Errorf("--timeout %v is invalid: must be positive", f.timeout)
	}
	if f.snapshot == "-" && !f.yes {
		return usage.Errorf("--snapshot - leaves no input for the confirmation: add --yes")
	}

	snapshot, err := readResetSnapshot(f.snapshot)
	if err != nil {
		return err
	}
	old, err := f.readResettable(cmd.Context())
	if err == nil {
		err = snapshot.check(cmd.Context(), f.cluster, old)
	}
	if err != nil {
		return err
	}

	warnings := append(snapshot.notices, resetWarnings(old, f.readTests(cmd.Context()))...)
	if err := f.confirm(cmd, old, warnings); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(cmd.Context(), f.timeout)
	defer cancel()
	if err := snapshot.upload(ctx, f.cluster); err != nil {
		return err
	}

	request := v1alpha1.Reset{NetworkID: old.Status.NetworkID, Snapshot: snapshot.name}
	n, err := f.reset(ctx, request, progress(cmd))
	if errors.Is(err, errOtherChain) {
		return err
	}
	if err != nil {
		return f.withdraw(ctx, old, request, err)
	}

	result := resetResult{
		Name: n.Name, Namespace: n.Namespace, ID: n.Status.NetworkID, PreviousID: request.NetworkID,
		URL: n.Status.Endpoints.API, Snapshot: snapshot.name, IsHibernated: n.Spec.Hibernate, Warnings: warnings,
	}
	return f.format.Print(cmd, result, fmt.Sprintf("network %s has a new chain, id %s", n.Name, n.Status.NetworkID))
}

func (f *resetFlags) readResettable(ctx context.Context) (*v1alpha1.PosNetwork, error) {
	if err := f.selectNetwork(ctx); err != nil {
		return nil, err
	}
	networks, err := f.currentNetworks(ctx)
	if err != nil {
		return nil, err
	}

	return &networks[0], checkReset(&networks[0], f.required.ID)
}

// readTests is only for a warning, so it needs no right.
func (f *resetFlags) readTests(ctx context.Context) []v1alpha1.PosTest {
	var list v1alpha1.PosTestList
	if err := f.get(ctx, &list, testResource); err != nil {
		return nil
	}

	return list.Items
}

func (f *resetFlags) confirm(cmd *cobra.Command, n *v1alpha1.PosNetwork, warnings []string) error {
	for _, warning := range warnings {
		progress(cmd)("Warning: " + warning)
	}

	question := fmt.Sprintf("Delete the chain of %s/%s, id %.8s…, with its %s?",
		n.Namespace, n.Name, n.Status.NetworkID, printable.Count(n.Status.Height, "block"))
	if f.yes || output.Confirm(cmd, question) {
		return nil
	}
	return errors.New("not reset: answer y, or add --yes")
}

// reset returns the network once its new chain is ready.
func (f *resetFlags) reset(ctx context.Context, request v1alpha1.Reset, progress func(string)) (last *v1alpha1.PosNetwork, err error) {
	patched, err := f.submit(ctx, request)
	if err != nil {
		return nil, err
	}
	if patched.Spec.Reset == nil {
		return nil, errors.New("the CRD of PosNetwork lacks spec.reset: upgrade the operator with its CRDs")
	}

	start := time.Now()
	err = f.pollNetwork(ctx, progress, func(n *v1alpha1.PosNetwork) (string, error) {
		if last = n; hasUsedSnapshot(n, request) {
			return "the new chain has the accounts of PosSnapshot " + request.Snapshot, f.removeSnapshot(ctx, n)
		}
		return resetPendingReason(patched, n, time.Since(start))
	})
	return last, err
}

// submit stores a request, unless its chain has ended while the user was reading the question.
func (f *resetFlags) submit(ctx context.Context, request v1alpha1.Reset) (*v1alpha1.PosNetwork, error) {
	for {
		n, err := f.getNetwork(ctx)
		if err != nil {
			return nil, err
		}
		if n.Status.NetworkID != request.NetworkID {
			return nil, errOtherChain
		}

		if n, err = f.setRequest(ctx, n, &request); !isConflict(err) {
			return n, err
		}
	}
}

// removeSnapshot keeps the snapshot of a committed request out of the next one: kubectl apply would merge them.
func (f *resetFlags) removeSnapshot(ctx context.Context, n *v1alpha1.PosNetwork) error {
	_, err := f.setRequest(ctx, n, &v1alpha1.Reset{NetworkID: n.Spec.Reset.NetworkID})
	return err
}

// setRequest replaces spec.reset, or removes it for nil, unless the network has changed since it was read. It returns the
// network as the API server has stored it.
func (f *resetFlags) setRequest(ctx context.Context, read *v1alpha1.PosNetwork, request *v1alpha1.Reset) (*v1alpha1.PosNetwork, error) {
	var fields map[string]any
	if request != nil {
		fields = map[string]any{"networkId": request.NetworkID, "snapshot": nil} // null removes that of an earlier request
		if request.Snapshot != "" {
			fields["snapshot"] = request.Snapshot
		}
		if old := read.Spec.Reset; old != nil && old.AfterSnapshot != "" && old.NetworkID != request.NetworkID {
			fields["afterSnapshot"] = nil // it belongs to the request for another chain
		}
	}

	metadata := map[string]any{"resourceVersion": read.ResourceVersion}
	patch, err := json.Marshal(map[string]any{"metadata": metadata, "spec": map[string]any{"reset": fields}})
	if err != nil {
		return nil, err
	}
	out, err := f.output(ctx, "patch", networkResource, f.network, fieldManager, "--type=merge", "--output=json", "--patch="+string(patch))
	if err != nil {
		return nil, err
	}

	var n v1alpha1.PosNetwork
	return &n, quantity.Unmarshal(out, &n)
}

// withdraw takes back a request that the operator has not committed, and adds the outcome to the cause. Otherwise the
// chain would be deleted at some later time, such as the next upgrade of the operator.
func (f *resetFlags) withdraw(ctx context.Context, old *v1alpha1.PosNetwork, request v1alpha1.Reset, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawalTimeout)
	defer cancel()

	for {
		n, err := f.getNetwork(ctx)
		if err == nil && hasUsedSnapshot(n, request) {
			cause = errors.Join(cause, f.removeSnapshot(ctx, n))
		}
		if err == nil && n.Status.NetworkID != request.NetworkID {
			return fmt.Errorf("the reset has begun and cannot be undone, but the new chain is not ready yet: %w", cause)
		}

		if err == nil && hasResetRequest(n, request) { // this fails if the operator commits meanwhile
			n, err = f.setRequest(ctx, n, old.Spec.Reset)
		}

		switch {
		case isConflict(err) && ctx.Err() == nil:
		case err != nil:
			return usage.Unknown(fmt.Errorf("%w. The chain may still be deleted, unless you remove spec.reset: %w", cause, err))
		case n.Spec.Reset != nil && n.Spec.Reset.NetworkID == request.NetworkID:
			return fmt.Errorf("not reset yet, and spec.reset has an earlier request for this chain: %w", cause)
		default:
			return fmt.Errorf("not reset, and no request remains: %w", cause)
		}
	}
}
