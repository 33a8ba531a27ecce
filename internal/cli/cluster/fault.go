package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/replace"
)

const (
	// faultPollInterval is shorter than the shortest fault.
	faultPollInterval = 250 * time.Millisecond
	// podTimeout limits the wait for a new pod, with a new volume. It begins again while a node catches up.
	podTimeout = 10 * time.Minute
	// maxStoreAttempts limits the retries after conflicts. The operator writes the status every few seconds.
	maxStoreAttempts = 10
	// maxStatusLag covers several polls of the operator, and the write of the status.
	maxStatusLag = 20 * time.Second
)

// FaultTarget implements fault.Selector.
func (c *cluster) FaultTarget(cmd *cobra.Command) (livefault.Target, error) {
	return clusterFaults{cluster: c, progress: progress(cmd)}, c.selectNetwork(cmd.Context())
}

// clusterFaults stores requests in the annotation of a network. The operator signs the orders, so that the user needs
// no access to the authority's key.
type clusterFaults struct {
	cluster  *cluster
	progress func(string)
}

// update stores the requests that edit returns for the current network, unless that has changed meanwhile.
func (f clusterFaults) update(ctx context.Context, edit func(*v1alpha1.PosNetwork) ([]livefault.Request, error)) error {
	for attempt := 1; ; attempt++ {
		n, err := f.cluster.getNetwork(ctx)
		if err != nil {
			return err
		}
		requests, err := edit(n)
		if err != nil {
			return err
		}

		err = f.store(ctx, n, requests)
		if !isConflict(err) || attempt == maxStoreAttempts || !pause.For(ctx, faultPollInterval) {
			return err
		}
	}
}

func (f clusterFaults) store(ctx context.Context, n *v1alpha1.PosNetwork, requests []livefault.Request) error {
	var value *string
	if len(requests) > 0 {
		list, err := json.Marshal(requests)
		if err != nil {
			return err
		}
		value = new(string(list))
	}

	return f.cluster.annotate(ctx, n, v1alpha1.AnnotationFaults, value)
}

// stored is livefault.Stored, with a remedy for this cluster.
func (f clusterFaults) stored(n *v1alpha1.PosNetwork) ([]livefault.Request, error) {
	requests, err := livefault.Stored(n)
	if err != nil {
		return nil, fmt.Errorf("%w: remove it with %s", err, f.clearCommand())
	}
	return requests, nil
}

func (f clusterFaults) clearCommand() string {
	return f.cluster.advisedCommand("posnet", "fault", "clear", "--network", f.cluster.network)
}

func (f clusterFaults) admit(
	ctx context.Context, n *v1alpha1.PosNetwork, fault string, d time.Duration,
) (livefault.Admission, error) {
	requests, err := f.stored(n)
	if err != nil {
		return livefault.Admission{}, err
	}

	network := livefault.Network{PosNetwork: n}
	a, err := network.Admit(requests, livefault.NewRequest(fault, time.Now(), d), time.Now())
	if err != nil || len(a.Wipe) == 0 {
		return a, err
	}

	// The operator does not see a wipe, so it cannot reject one during a test.
	if network.Test, err = f.findTest(ctx); err != nil {
		return a, err
	}
	return network.Admit(requests, livefault.NewRequest(fault, time.Now(), d), time.Now())
}

// findTest returns the name of a test of the network that has no verdict; empty: there is none.
func (f clusterFaults) findTest(ctx context.Context) (string, error) {
	var list v1alpha1.PosTestList
	if err := f.cluster.get(ctx, &list, testResource); err != nil {
		return "", err
	}

	name, _ := findUnfinishedTest(list.Items, f.cluster.network)
	return name, nil
}

// retryWhileStatusLags repeats an admission that fails because a validator is offline or late, if its pod is ready. After
// a restart, the pod is ready some seconds before the status of the network shows it.
func (f clusterFaults) retryWhileStatusLags(ctx context.Context, admit func() error) error {
	if _, err := f.cluster.currentNetworks(ctx); err != nil {
		return err
	}

	deadline := time.Now().Add(maxStatusLag)
	for awaited := ""; ; {
		err := admit()
		validator, state := findMissing(err)
		if validator == "" || time.Now().After(deadline) || !f.hasReadyPod(ctx, validator) {
			return err
		}

		if awaited != validator {
			awaited = validator
			f.progress("waiting until the operator reports " + awaited + " as " + state)
		}
		if !pause.For(ctx, pollInterval) {
			return err
		}
	}
}

// findMissing returns the validator and its state that a rejected fault needs in the status; empty: there is another reason.
func findMissing(err error) (validator, state string) {
	if offline, isOffline := errors.AsType[*livefault.OfflineError](err); isOffline {
		return offline.Validator, "online"
	}
	if late, isLate := errors.AsType[*livefault.LateVoterError](err); isLate {
		return late.Validator, "voting"
	}
	return "", ""
}

// hasReadyPod is also false if the user may not list pods, which a fault does not require.
func (f clusterFaults) hasReadyPod(ctx context.Context, validator string) bool {
	pods, err := f.cluster.pods(ctx)
	return err == nil && pods[validator] != nil && conditions.IsPodTrue(pods[validator], corev1.PodReady)
}

func (f clusterFaults) Check(ctx context.Context, fault string) (string, error) {
	var a livefault.Admission
	err := f.retryWhileStatusLags(ctx, func() error {
		n, err := f.cluster.getNetwork(ctx)
		if err == nil {
			a, err = f.admit(ctx, n, fault, livefault.DefaultDuration)
		}
		return err
	})
	if err != nil {
		return "", err
	}

	return a.Harm, a.CheckLoss(time.Now())
}

func (f clusterFaults) Add(ctx context.Context, fault string, d time.Duration) (v1alpha1.FaultStatus, error) {
	if livefault.IsWipe(fault) {
		return f.Wipe(ctx, fault, livefault.WipeOptions{})
	}

	a, err := f.request(ctx, fault, d)
	if err != nil {
		return v1alpha1.FaultStatus{}, err
	}

	status, err := a.Await(ctx, faultPollInterval, f.reported)
	if err != nil {
		err = errors.Join(err, f.withdraw(ctx, a))
	}
	return status, err
}

// request admits a fault, and stores the requests that result.
func (f clusterFaults) request(ctx context.Context, fault string, d time.Duration) (a livefault.Admission, err error) {
	addRequest := func(n *v1alpha1.PosNetwork) (_ []livefault.Request, err error) {
		a, err = f.admit(ctx, n, fault, d)
		return a.Requests, err
	}

	err = f.retryWhileStatusLags(ctx, func() error { return f.update(ctx, addRequest) })
	return a, err
}

// withdraw also runs after Ctrl-C.
func (f clusterFaults) withdraw(ctx context.Context, a livefault.Admission) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), livefault.ConfirmTimeout)
	defer cancel()

	err := f.update(ctx, func(n *v1alpha1.PosNetwork) ([]livefault.Request, error) {
		requests, err := f.stored(n)
		return a.Revert(requests), err
	})
	if err != nil {
		return fmt.Errorf(`the fault is still stored: run "%s": %w`, f.clearCommand(), err)
	}
	return nil
}

// Wipe first waits for the blocks by itself, because only the fault knows which peers the nodes reach. The guard of each
// replacement asks the same rule again, and names what is lost.
func (f clusterFaults) Wipe(ctx context.Context, fault string, o livefault.WipeOptions) (status v1alpha1.FaultStatus, err error) {
	a, err := f.request(ctx, fault, livefault.DefaultDuration)
	if err != nil {
		return status, err
	}

	blocks := livefault.Wipe{WipeOptions: o}
	if a, err = f.awaitCopies(ctx, &blocks, a, fault); err != nil {
		return status, err
	}

	ctx, cancel := withCatchUpTimeout(ctx, podTimeout, context.DeadlineExceeded)
	defer cancel()

	var replacements []string
	for _, name := range a.Wipe {
		replacements = append(replacements, f.cluster.advisedCommand("posnet", "replace", f.cluster.network, name, "--accept-risk"))
	}

	request := replace.Request{AcceptLoss: o.AcceptsLoss, RiskHint: "To replace it nevertheless, run: " + strings.Join(replacements, " && ")}
	r := replacer{cluster: f.cluster, request: request, progress: f.progress, onDone: func(string) {}, isWipe: true}
	if err := r.replace(ctx, a.Wipe); err != nil {
		return status, fmt.Errorf("wipe %s: %w", strings.Join(a.Wipe, " "), err)
	}

	err = f.cluster.pollNetwork(ctx, f.progress, func(n *v1alpha1.PosNetwork) (string, error) {
		return blocks.CheckRestored(a, n, time.Now())
	})
	return blocks.Status(a), err
}

// awaitCopies repeats the admission of a wipe while other nodes fetch the blocks, and returns the last one.
func (f clusterFaults) awaitCopies(
	ctx context.Context, blocks *livefault.Wipe, a livefault.Admission, fault string,
) (livefault.Admission, error) {
	if waiting, err := blocks.CheckDeletion(a, time.Now()); waiting == "" {
		return a, err
	}

	err := f.cluster.pollNetwork(ctx, f.progress, func(n *v1alpha1.PosNetwork) (waiting string, err error) {
		if a, err = f.admit(ctx, n, fault, livefault.DefaultDuration); err != nil {
			return "", err
		}
		return blocks.CheckDeletion(a, time.Now())
	})
	return a, err
}

func (f clusterFaults) List(ctx context.Context) ([]v1alpha1.FaultStatus, error) {
	networks, err := f.cluster.currentNetworks(ctx)
	if err != nil {
		return nil, err
	}
	return livefault.Current(networks[0].Status.Faults, time.Now()), nil
}

// reported returns the faults as the operator has written them, without regard to the user's clock.
func (f clusterFaults) reported(ctx context.Context) ([]v1alpha1.FaultStatus, error) {
	n, err := f.cluster.getNetwork(ctx)
	if err != nil {
		return nil, err
	}
	return n.Status.Faults, nil
}

func (f clusterFaults) Clear(ctx context.Context, faults livefault.Selection) error {
	var started []string
	err := f.update(ctx, func(n *v1alpha1.PosNetwork) ([]livefault.Request, error) {
		requests, err := f.stored(n)
		if err != nil && faults != "" {
			return nil, err
		}

		requests, started, err = faults.Remove(requests, time.Now())
		return requests, err
	})
	if err != nil {
		return err
	}

	err = faults.AwaitEnd(ctx, faultPollInterval, f.List)
	if errors.As(err, new(staleError)) {
		return fmt.Errorf("the faults are withdrawn, but %w", err)
	}
	if err != nil || len(started) == 0 {
		return err
	}
	return f.awaitOnline(ctx, started)
}

// awaitOnline waits until validators have started again.
func (f clusterFaults) awaitOnline(ctx context.Context, names []string) error {
	ctx, cancel := withCatchUpTimeout(ctx, podTimeout, context.DeadlineExceeded)
	defer cancel()

	return f.cluster.pollNetwork(ctx, f.progress, func(n *v1alpha1.PosNetwork) (string, error) {
		return startPendingReason(n, names)
	})
}
