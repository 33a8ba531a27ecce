package cluster

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/node/genesis"
)

// quotaTimeout limits the wait for room in a quota. Other runs free it soon, but a hibernated network never does.
const quotaTimeout = 10 * time.Minute

// experimentDriver implements test.Cluster.
type experimentDriver struct {
	cluster *cluster
	timeout time.Duration // of --timeout; 0: each run has a limit that follows from its steps

	checkedNamespaces sync.Map
}

// The name of a temporary network begins like that in the files. Its suffix has 50 random bits.
const (
	maxNetworkName = 24
	suffixLength   = 10
)

func randomSuffix() string { return strings.ToLower(rand.Text()[:suffixLength]) }

// newRun returns a run with a new name. Nothing of it exists yet.
func (d *experimentDriver) newRun(c test.ClusterCase) (*temporaryRun, error) {
	prefix := c.Network.Name[:min(len(c.Network.Name), maxNetworkName-len("-")-suffixLength)]

	own := *d.cluster
	own.network = strings.TrimRight(prefix, "-") + "-" + randomSuffix()

	// The garbage collector would delete a network whose owner is in another namespace.
	for _, namespace := range []string{c.Test.Namespace, c.Network.Namespace} {
		if namespace != "" && own.namespace != "" && namespace != own.namespace {
			return nil, fmt.Errorf("the files and --namespace name both %s and %s: use one namespace", namespace, own.namespace)
		}
		own.namespace = cmp.Or(namespace, own.namespace)
	}

	return &temporaryRun{cluster: &own, test: c.Test.Spec, network: c.Network.Spec, original: c.Network.Name}, nil
}

// ReplayFlags implements test.Cluster.
func (d *experimentDriver) ReplayFlags(namespaces []string) []string {
	return d.cluster.replayFlags(namespaces)
}

// Check implements test.Cluster. A full quota is no error, because a run waits for it.
func (d *experimentDriver) Check(ctx context.Context, c test.ClusterCase) error {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()

	run, err := d.newRun(c)
	if err != nil {
		return err
	}
	if _, isChecked := d.checkedNamespaces.LoadOrStore(run.cluster.namespace, true); !isChecked {
		if err := run.checkRights(ctx); err != nil {
			return err
		}
	}
	if err := run.cluster.checkSnapshot(ctx, c.Network.Spec.Ledger.Snapshot, c.Snapshot); err != nil {
		return err
	}
	if err := run.cluster.checkServices(ctx, c.Test, c.Network); err != nil {
		return err
	}

	return run.dryRun(ctx)
}

// checkSnapshot requires that the cluster has the snapshot of a network, because an experiment applies no object of the files.
// inFiles can be nil.
func (c *cluster) checkSnapshot(ctx context.Context, name string, inFiles *genesis.Snapshot) error {
	if name == "" {
		return nil
	}

	var stored corev1.ConfigMap
	err := c.get(ctx, &v1alpha1.PosSnapshot{}, snapshotResource, name)
	if err == nil && inFiles != nil {
		err = c.get(ctx, &stored, "configmaps", v1alpha1.SnapshotConfigMap(name))
	}
	if err != nil {
		return fmt.Errorf("spec.ledger.snapshot is %s, and an experiment does not create it: apply it first: %w", name, err)
	}
	if inFiles == nil {
		return nil
	}

	inCluster, err := genesis.ParseSnapshot([]byte(stored.Data[v1alpha1.SnapshotDataKey]))
	if err != nil || !bytes.Equal(inCluster.Encode(), inFiles.Encode()) {
		return fmt.Errorf("snapshot %s of the cluster differs from that of the files: apply the latter under another name", name)
	}
	return nil
}

// Run implements test.Cluster.
func (d *experimentDriver) Run(ctx context.Context, c test.ClusterCase, r *testreport.Run, p *testreport.Progress) error {
	run, err := d.newRun(c)
	if err == nil {
		err = run.checkNameIsFree(ctx)
	}
	if err != nil {
		r.Abort(err.Error())
		return ignoreInterruption(ctx, err)
	}

	p.Print("test %s: temporary network %s", r.Test.Name, run.cluster.network)
	if err = run.createWithinQuota(ctx, quotaTimeout, p); err == nil {
		err = run.follow(ctx, cmp.Or(d.timeout, defaultTimeout([]*testreport.Run{r})), r, p)
	}
	if err != nil {
		r.Abort(err.Error())
	}
	if ctx.Err() != nil {
		p.Print("  deleting %s", run.name())
		return run.cleanUp(ctx, p)
	}

	if hasFailed := r.Test.Status.Verdict != v1alpha1.VerdictPassed; hasFailed && run.hasNetwork {
		p.Update("  saving the logs")
		r.Logs = run.saveLogs(ctx)
	}
	p.Finish(r)

	return errors.Join(err, run.cleanUp(ctx, p))
}

// ignoreInterruption drops the error of a request that the end of ctx has caused. The experiment reports that end itself.
func ignoreInterruption(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}
