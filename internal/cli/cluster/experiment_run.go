package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// A run of an experiment is a PosTest and a PosNetwork with the same random name, which is also the value of their label
// LabelExperiment. Three rules keep it from harming other objects, and from leaving anything behind:
//
//   - It only creates, and never applies. It deletes by its own label, and never by name.
//   - The test comes first, and owns the network. If the command is killed, the test still ends, the operator deletes it, and
//     the garbage collector deletes the rest.
//   - It has ended only when its pods and claims are gone, because they would slow the next run, or use its quota.

const (
	quotaRetryDelay = 5 * time.Second
	// deleteTimeout limits the requests that follows a Ctrl-C.
	deleteTimeout = 30 * time.Second
	// cleanupTimeout limits the wait for pods and claims. It exceeds the time that a cloud takes to detach a volume.
	cleanupTimeout = 10 * time.Minute
	// savedLogLines of each node. The lines of all nodes are sorted in memory.
	savedLogLines = 20_000
)

// temporaryRun is one run of an experiment. Its name is cluster.network.
type temporaryRun struct {
	cluster  *cluster
	test     v1alpha1.PosTestSpec
	network  v1alpha1.PosNetworkSpec
	original string // the name of the network in the files

	testUID    apitypes.UID // empty until the test is created
	hasNetwork bool
}

func (r *temporaryRun) name() string { return r.cluster.network }

// checkRights makes the requests with which a run is followed and ends, so that none starts that cannot be deleted.
func (r *temporaryRun) checkRights(ctx context.Context) error {
	for _, resource := range []string{testResource, networkResource} {
		for _, verb := range []string{"get", "list", "delete"} {
			out, err := r.cluster.output(ctx, "auth", "can-i", verb, resource)
			if strings.HasPrefix(string(out), "no") {
				return fmt.Errorf("you may not %s %s in this namespace: an experiment needs the cluster role edit", verb, resource)
			}
			if err != nil {
				return err
			}
		}
	}

	_, err := r.findRemains(ctx)
	return err
}

func (r *temporaryRun) dryRun(ctx context.Context) error {
	const dryRun = "--dry-run=server"

	if _, err := r.createTest(ctx, dryRun); err != nil && !isOverQuota(err) {
		return err
	}
	if err := r.createNetwork(ctx, "none", dryRun); err != nil && !isOverQuota(err) {
		return err
	}
	return nil
}

func isOverQuota(err error) bool {
	return err != nil && strings.Contains(err.Error(), "exceeded quota")
}

// checkNameIsFree precedes the test, which would run its faults on any network with this name.
func (r *temporaryRun) checkNameIsFree(ctx context.Context) error {
	out, err := r.cluster.output(ctx, "get", networkResource+","+testResource, r.name(), "--ignore-not-found", "--output=name")
	if err == nil && len(bytes.TrimSpace(out)) > 0 {
		return fmt.Errorf("the random name %s is taken: run the command again", r.name())
	}
	return err
}

// createWithinQuota creates test and network. While a quota refuses one, neither exists: the five minutes that a test waits for
// its network would pass.
func (r *temporaryRun) createWithinQuota(ctx context.Context, timeout time.Duration, p *testreport.Progress) error {
	deadline := time.Now().Add(timeout)

	for isFirst := true; ; isFirst = false {
		err := r.create(ctx)
		if !isOverQuota(err) {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("a quota has refused the run for %v: raise it, or delete other networks: %w", timeout, err)
		}
		if isFirst {
			p.Print("  waiting up to %v for room in a quota: %v", timeout, err)
		}

		if err := r.delete(ctx); err != nil {
			return err
		}
		if !pause.For(ctx, quotaRetryDelay) {
			return context.Cause(ctx)
		}
	}
}

func (r *temporaryRun) create(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()

	if r.testUID, err = r.createTest(ctx); err != nil {
		return err
	}
	err = r.createNetwork(ctx, r.testUID)
	r.hasNetwork = err == nil

	return err
}

func (r *temporaryRun) createTest(ctx context.Context, flags ...string) (apitypes.UID, error) {
	t := &v1alpha1.PosTest{Kind: v1alpha1.TestKind, ObjectMeta: r.metadata(), Spec: r.test}
	t.APIVersion = v1alpha1.GroupVersion.String()
	t.Spec.Network = r.name()

	return r.createObject(ctx, t, flags)
}

// createNetwork sets no blockOwnerDeletion, for which the cluster role edit may not suffice.
func (r *temporaryRun) createNetwork(ctx context.Context, owner apitypes.UID, flags ...string) error {
	n := &v1alpha1.PosNetwork{Kind: v1alpha1.Kind, ObjectMeta: r.metadata(), Spec: r.network}
	n.APIVersion = v1alpha1.GroupVersion.String()
	n.OwnerReferences = []metav1.OwnerReference{{APIVersion: n.APIVersion, Kind: v1alpha1.TestKind, Name: r.name(), UID: owner}}

	_, err := r.createObject(ctx, n, flags)
	return err
}

// metadata has nothing of the files, whose labels could make a deployment tool adopt or prune the object.
func (r *temporaryRun) metadata() metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: r.name(), Labels: map[string]string{v1alpha1.LabelExperiment: r.name()}}
}

func (r *temporaryRun) createObject(ctx context.Context, object any, flags []string) (apitypes.UID, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return "", err
	}
	renameInSelectors(fields, r.original, r.name())

	text, err := json.Marshal(fields)
	if err != nil {
		return "", err
	}

	args := append([]string{"create", fieldManager, "--filename=-", "--output=jsonpath={.metadata.uid}"}, flags...)
	uid, err := r.cluster.run(ctx, text, args...)
	return apitypes.UID(uid), err
}

// follow copies the status of the test into a run until it has a verdict.
func (r *temporaryRun) follow(ctx context.Context, timeout time.Duration, run *testreport.Run, p *testreport.Progress) error {
	waiting, cancel := withVerdictTimeout(ctx, timeout)
	defer cancel()

	t := &v1alpha1.PosTest{Name: r.name(), UID: r.testUID}
	err := r.cluster.awaitVerdict(waiting, t, func() error {
		p.Show(&t.Status)
		return checkOperator(&t.Status)
	})
	run.Test.Status = t.Status

	if err != nil {
		return cmp.Or(context.Cause(waiting), err) // the message of awaitVerdict says that the test continues
	}
	return nil
}

// checkOperator refuses an operator of 0.9.0, which stores no stakes. It would ignore the load's own image, and never delete
// the run of a killed command.
func checkOperator(s *v1alpha1.PosTestStatus) error {
	if len(s.Steps) > 0 && s.Steps[0].StartTime != nil && s.Steps[0].Stake == nil {
		return errors.New("an experiment needs an operator and CRDs of posnet 0.10.0 or later: upgrade them")
	}
	return nil
}

// saveLogs writes the logs of the nodes to a file, and returns its path. The file also says which logs are missing.
func (r *temporaryRun) saveLogs(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()

	file, err := os.CreateTemp("", "posnet-test-"+r.name()+"-*.log")
	if err != nil {
		return "not saved: " + err.Error()
	}

	if missing := r.cluster.printLogs(ctx, []string{fmt.Sprintf("--tail=%d", savedLogLines)}, false, file, io.Discard); missing != nil {
		_, err = fmt.Fprintln(file, missing)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return "not saved: " + err.Error()
	}
	return file.Name()
}

// cleanUp deletes the run, even after a Ctrl-C. Otherwise it also waits for the pods and claims.
func (r *temporaryRun) cleanUp(ctx context.Context, p *testreport.Progress) error {
	if err := r.delete(ctx); err != nil {
		return fmt.Errorf("cannot delete test %s, which the operator deletes 15 minutes after its verdict: %w", r.name(), err)
	}
	if !r.hasNetwork {
		return nil
	}

	waiting, cancel := context.WithTimeoutCause(ctx, cleanupTimeout, fmt.Errorf("waited for %v", cleanupTimeout))
	defer cancel()

	err := poll(waiting, func(string) {}, func() (string, error) {
		remains, err := r.findRemains(waiting)
		if len(remains) == 0 {
			return "", err
		}

		state := "waiting for the deletion of " + printable.List(remains, ", ", 2)
		p.Update("  %s", state)
		return state, nil
	})
	return ignoreInterruption(ctx, err)
}

// delete also covers a request to create that was interrupted, and whose result is therefore unknown. It repeats a request that
// fails, because a terminal sends Ctrl-C to kubectl, too.
func (r *temporaryRun) delete(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deleteTimeout)
	defer cancel()

	selector := "--selector=" + v1alpha1.LabelExperiment + "=" + r.name()
	return poll(ctx, func(string) {}, func() (string, error) {
		_, err := r.cluster.output(ctx, "delete", testResource+","+networkResource, selector, "--ignore-not-found", "--wait=false")
		return "", err
	})
}

// findRemains returns the pods and claims of the network.
func (r *temporaryRun) findRemains(ctx context.Context) ([]string, error) {
	out, err := r.cluster.output(ctx, "get", "pods,persistentvolumeclaims", "--selector="+networkLabel+r.name(), "--output=name")

	return strings.Fields(string(out)), err
}
