package devnet

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/devnet/validator"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

type validatorProcess struct {
	node    watch.Node     // guarded by Network.mu
	planned topology.Node  // of the current manifest
	config  *config.Config // of the process, except for its peers
	log     *logs.File

	hasNewKeys bool  // no process has used them on this network
	exitErr    error // why there is no process until the next restart; guarded by Network.mu

	starts  int             // on purpose, not after an exit
	startID string          // of the last such start; unlike their number, it differs after a removal and a return
	history testrun.Process // guarded by Network.mu

	transitions []testrun.Transition // guarded by Network.mu

	cancel context.CancelCauseFunc
	done   chan error // receives the result of supervise; nil: the validator does not run
}

func (n *Network) newValidator(planned topology.Node) (*validatorProcess, error) {
	log, err := logs.OpenFile(n.dir.LogPath(planned.Name), logs.MaxFileBytes)
	if err != nil {
		return nil, err
	}
	v := &validatorProcess{log: log, node: watch.Node{Program: n.options.Programs[planned.Name]}}
	v.setPlan(planned, n.lanIP, n.relays)
	return v, nil
}

func (v *validatorProcess) setPlan(planned topology.Node, lanIP string, r *relays) {
	listen := planned.Config.Listen
	v.planned = planned
	v.node = watch.Node{
		Target: nodemonitor.Target{
			Name: planned.Name, Key: planned.Keys.Sign, Stake: planned.Stake,
			Address: replaceWildcard(listen.API, loopback),
		},
		API:     replaceWildcard(r.public(listen.API), lanIP),
		Console: replaceWildcard(r.public(listen.Console), lanIP), Metrics: r.public(listen.Metrics),
		Program: v.node.Program, PID: v.node.PID, Stopped: v.node.Stopped, Pprof: planned.Config.Pprof,
		IsArchive: planned.Config.Storage.KeepBlocks == 0, LastHeight: v.node.LastHeight,
	}
}

// run starts the process with the planned configuration. If isFirstStart is true and the node cannot be
// started, StartErrors receives the error.
func (n *Network) run(v *validatorProcess, isFirstStart bool) error {
	v.config = v.planned.Config
	if err := n.dir.WriteConfig(v.config); err != nil {
		return err
	}
	if err := n.markFirstStart(v); err != nil {
		return err
	}
	n.recordStart(v)
	if v.config.Pprof {
		n.report(v.config.Name, "profile it with "+watch.PprofCommand(v.config.Listen.Metrics))
	}

	ctx, cancel := context.WithCancelCause(context.Background())
	done := make(chan error, 1)
	v.cancel, v.done = cancel, done
	go func() { done <- n.supervise(ctx, v, isFirstStart) }()
	return nil
}

// markFirstStart lets the node know whether its keys have never signed. That holds for one process only: a
// later one with an empty data directory may have lost its votes.
func (n *Network) markFirstStart(v *validatorProcess) error {
	if !v.hasNewKeys {
		return n.clearFirstStart(v.config.Name)
	}
	v.hasNewKeys = false

	list := config.FirstStart{Keys: []types.PublicKey{v.config.Key}}

	return os.WriteFile(n.firstStartPath(v.config.Name), list.Encode(), 0o644)
}

func (n *Network) clearFirstStart(name string) error {
	return atomicfile.Remove(vfs.Default, n.firstStartPath(name))
}

// ensureFirstStartList writes an empty list if there is none, so that the node assumes no first start. On a full disk,
// a file without content suffices.
func ensureFirstStartList(path string) error {
	if !isMissing(path) {
		return nil
	}

	if err := os.WriteFile(path, config.FirstStart{}.Encode(), 0o644); isMissing(path) {
		return err
	}
	return nil
}

func (n *Network) firstStartPath(name string) string {
	return filepath.Join(n.dir.NodeDir(name), config.FirstStartFile)
}

// supervise restarts the process when it exits, until ctx ends. The error is that of a shutdown that
// failed.
func (n *Network) supervise(ctx context.Context, v *validatorProcess, isFirstStart bool) error {
	name := v.config.Name
	var backoff lifecycle.Backoff

	for {
		started := time.Now()
		hasRun, err := n.runProcess(ctx, v, name)
		exit := lifecycle.Exit{Err: err, HasRun: hasRun, IsFirstStart: isFirstStart}
		if exit.IsCrash() {
			n.recordCrash(v, err)
		}

		if err := n.clearFirstStart(name); err != nil {
			n.setExitError(v, err)
			n.warn(name, fmt.Errorf("the validator does not restart, because it could sign twice: %w", err))
			return nil
		}
		if ctx.Err() != nil {
			return exit.ShutdownError(context.Cause(ctx))
		}
		n.setExitError(v, err)

		delay := backoff.Next(time.Since(started))
		if exit.FailsNetworkStart() {
			select {
			case n.startErrors <- fmt.Errorf("validator %s: %w", name, err):
			default: // the first error is enough
			}
		} else {
			n.warn(name, fmt.Errorf("the validator exited: %w; it restarts in %v", err, delay))
		}
		isFirstStart = false
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(delay):
			n.setExitError(v, nil)
		}
	}
}

// runProcess runs one process of a validator until it exits. hasRun is false if an error has prevented the attempt.
func (n *Network) runProcess(ctx context.Context, v *validatorProcess, name string) (hasRun bool, err error) {
	defer n.faultFiles.remove(n.dir.NodeDir(name))
	if err := errors.Join(n.faultFiles.add(n.dir.NodeDir(name)), ensureFirstStartList(n.firstStartPath(name))); err != nil {
		return false, err
	}

	stopRelays, err := n.relays.start(name, v.config.Listen)
	if err != nil {
		return false, err
	}
	defer stopRelays()

	stderr := logs.NewStderrWriter(v.log, name, n.options.Warn)
	onStart := func(pid int) { n.setPID(v, pid) }
	defer n.setPID(v, 0)

	path := n.options.Programs[name]
	if path == "" {
		return true, n.runner.Run(ctx, n.dir.NodeDir(name), stderr, onStart)
	}

	hasResponded, stopProbe := n.startProbe(ctx, v)
	defer stopProbe()

	program := validator.Program{Path: path, HasResponded: hasResponded}

	return true, program.Run(ctx, n.dir.NodeDir(name), stderr, onStart)
}

// halt stops the process and waits until it has exited. The cause validator.ErrKill kills it.
func (n *Network) halt(v *validatorProcess, cause error) error {
	if v.done == nil {
		return nil
	}
	v.cancel(cause)
	err := <-v.done
	v.done = nil
	if err != nil {
		return fmt.Errorf("validator %s: %w", v.node.Name, err)
	}
	return nil
}

// restart replaces the process by one with the planned configuration.
func (n *Network) restart(v *validatorProcess) error {
	n.noticeUnsharedRecords(v)

	return errors.Join(n.halt(v, nil), n.run(v, false))
}

// isOutdated reports whether the process has to restart for the planned configuration. Peers change
// without a restart.
func (v *validatorProcess) isOutdated() bool {
	return v.done != nil && plan.IsOutdated(*v.config, *v.planned.Config)
}

// writePeers writes the planned peers to the config of a running process, which reads them again.
func (n *Network) writePeers(v *validatorProcess) error {
	if v.done == nil {
		return nil
	}
	c := *v.config
	c.Peers = v.planned.Config.Peers
	return n.dir.WriteConfig(&c)
}

// interruptAll lets all processes shut down at the same time. Otherwise, the last ones could jail the first.
func interruptAll(validators []*validatorProcess, cause error) {
	for _, v := range validators {
		if v.done != nil {
			v.cancel(cause)
		}
	}
}

// closeAll stops validators that are not started again.
func (n *Network) closeAll(validators []*validatorProcess) error {
	if n.dir.IsLost() { // a graceful shutdown could write to the directory of another network
		interruptAll(validators, validator.ErrKill)
	}
	interruptAll(validators, nil)

	var errs []error
	for _, v := range validators {
		errs = append(errs, n.halt(v, nil), v.log.Close())
	}
	return errors.Join(errs...)
}

func (n *Network) stateOf(v *validatorProcess) lifecycle.Validator {
	n.mu.Lock()
	defer n.mu.Unlock()

	return lifecycle.Validator{Node: v.node, IsSupervised: v.done != nil}
}

func (n *Network) setPID(v *validatorProcess, pid int) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if pid != v.node.PID {
		v.transitions = plan.AddTransition(v.transitions, testrun.Transition{Time: time.Now(), IsStart: pid != 0})
	}
	v.node.PID = pid
}

func (n *Network) recordStart(v *validatorProcess) {
	n.mu.Lock()
	defer n.mu.Unlock()

	v.exitErr = nil
	v.starts++
	v.startID = rand.Text()
	v.history.Instance = strconv.Itoa(v.starts)
}

// recordCrash counts across starts, so that a restart on purpose cannot hide a crash just before it.
func (n *Network) recordCrash(v *validatorProcess, reason error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	v.history.Crashes++
	v.history.Exit = reason.Error()
}

func (n *Network) setExitError(v *validatorProcess, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	v.exitErr = err
}
