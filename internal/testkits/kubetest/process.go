package kubetest

import (
	"bytes"
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/genesis"
)

// startBackoff is the delay before a node that could not start is started again. Another pod may have locked its volume.
const startBackoff = 2 * time.Second

// process is the container of a pod: a node, or the load generator of a test.
type process struct {
	pod         types.UID
	addresses   node.Addresses
	node        *node.Node
	config      config.Config
	load        *loadgen.Load
	laterPods   []string          // that the command of the load generator names, and that did not run at its start
	server      *httptest.Server  // of the load generator
	peersFile   string            // path in the container
	annotations map[string]string // of the pod when the peers file was read
	err         error             // why it does not run
	restarts    int32
	retryAt     time.Time // of a node that could not start; zero: it could
}

func (r *process) isRetryDue() bool { return !r.retryAt.IsZero() && time.Now().After(r.retryAt) }

// start runs the command of a pod. If it fails, the process has the error. The returned error is that of a
// volume that does not exist yet.
func (k *FakeKubelet) start(ctx context.Context, p *corev1.Pod, f Faults) error {
	r := &process{pod: p.UID, restarts: f.Crashes[p.UID]}
	if slices.Contains(p.Spec.Containers[0].Command, "load") {
		r.err = k.startLoad(ctx, p, r)
	} else {
		r.err = k.startNode(ctx, p, r, p.Spec.Containers[0].Image == f.OlderImage)
		if r.err != nil {
			r.retryAt = time.Now().Add(startBackoff)
		}
	}
	if apierrors.IsNotFound(r.err) {
		return r.err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.processes[p.Name] = r

	for _, other := range k.processes { // in place of DNS
		if r.err == nil && slices.Contains(other.laterPods, p.Name) {
			other.load.AddNodes([]string{r.addresses.API})
		}
	}
	return nil
}

func (k *FakeKubelet) startNode(ctx context.Context, p *corev1.Pod, r *process, isOlder bool) error {
	files := map[string][]byte{}
	for _, flag := range []string{"--genesis", "--config", "--keys"} {
		var err error
		if files[flag], err = k.readFile(ctx, p, flagValue(p, flag)); err != nil {
			return err
		}
	}
	if isOlder {
		files["--genesis"] = bytes.Replace(files["--genesis"], []byte(`"protocolVersion": `), []byte(`"protocolVersion": 9`), 1)
	}
	g, err := genesis.Parse(files["--genesis"])
	if err != nil {
		return err
	}
	o := node.Options{Genesis: g, Version: inprocess.Version}
	if err := jsonfile.Decode(files["--keys"], &o.Keys); err != nil {
		return err
	}
	if err := jsonfile.Decode(files["--config"], &r.config); err != nil {
		return err
	}
	if r.config.DataDir, err = k.volumePath(ctx, p, r.config.DataDir); err != nil {
		return err
	}
	const anyPort = "127.0.0.1:0" // all pods have the same address
	r.config.Listen = config.Listen{P2P: k.p2pAddress(p.Name), API: anyPort, Metrics: anyPort}
	r.peersFile, r.config.PeersFile = r.config.PeersFile, ""
	if err := k.writeConfig(ctx, p, r); err != nil {
		return err
	}
	if o.ConfigFile, err = config.Open(k.configFile(p)); err != nil {
		return err
	}
	o.Config = o.ConfigFile.Config()
	if r.node, err = node.Start(ctx, o); err == nil {
		r.addresses = r.node.Addresses()
	}
	return err
}

// startLoad starts the load generator of a test, like "node load".
func (k *FakeKubelet) startLoad(ctx context.Context, p *corev1.Pod, r *process) error {
	rate, err := strconv.Atoi(flagValue(p, "--rate"))
	if err != nil {
		return err
	}

	var dataBytes int
	if slices.Contains(p.Spec.Containers[0].Command, "--data-bytes") {
		if dataBytes, err = strconv.Atoi(flagValue(p, "--data-bytes")); err != nil {
			return err
		}
	}

	var nodes []string
	for _, argument := range p.Spec.Containers[0].Command {
		pod, _, isHost := strings.Cut(argument, ".")
		if !isHost {
			continue
		}
		target, _ := k.process(pod)
		if target == nil {
			r.laterPods = append(r.laterPods, pod)
			continue
		}
		nodes = append(nodes, target.addresses.API)
	}
	r.load = loadgen.StartTest(nodes, rate, dataBytes)
	r.server = httptest.NewServer(r.load)
	r.addresses.API = r.server.Listener.Addr().String()
	return nil
}

// stop stops the process of a pod, if it runs.
func (k *FakeKubelet) stop(pod string) error {
	k.mu.Lock()
	r := k.processes[pod]
	delete(k.processes, pod)
	k.mu.Unlock()
	switch {
	case r != nil && r.load != nil:
		r.load.Close()
		r.server.Close()
	case r != nil && r.node != nil:
		return r.node.Close()
	}
	return nil
}

// setStatus sets the status of a pod to that of its process.
func (r *process) setStatus(ctx context.Context, p *corev1.Pod, neverReady bool) {
	p.Status.PodIP, p.Status.HostIP = "127.0.0.1", "127.0.0.1"
	if r.err == nil && r.node != nil {
		r.err = r.node.Err()
	}
	if r.err != nil {
		setWaiting(p, "CrashLoopBackOff", "back-off 10s restarting failed container")
		p.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 1, Message: "Error: " + r.err.Error()}
		return
	}
	isReady := !neverReady
	if r.node != nil {
		s, err := r.node.Backend().Status(ctx)
		isReady = isReady && err == nil && s.Ready
	}
	p.Status.Phase = corev1.PodRunning
	setContainer(p, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, isReady)

	if r.restarts > 0 {
		c := &p.Status.ContainerStatuses[0]
		c.RestartCount = r.restarts
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}
	}
}

// setWaiting sets the status of a pod whose container does not run.
func setWaiting(p *corev1.Pod, reason, message string) {
	p.Status.Phase = corev1.PodPending
	setContainer(p, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}, false)
}

func setContainer(p *corev1.Pod, s corev1.ContainerState, isReady bool) {
	c := p.Spec.Containers[0]
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: c.Name, Image: c.Image, State: s, Ready: isReady}}
	status := corev1.ConditionFalse
	if isReady {
		status = corev1.ConditionTrue
	}
	setCondition(p, corev1.PodReady, status, "", "")
}

func (k *FakeKubelet) configFile(p *corev1.Pod) string {
	return filepath.Join(k.dir, string(p.UID), "config.json")
}

// writeConfig writes the configuration of a node with its peers, which have local addresses. The node reads a
// changed file. The operator annotates the pod when the peers change.
func (k *FakeKubelet) writeConfig(ctx context.Context, p *corev1.Pod, r *process) error {
	text, err := k.readFile(ctx, p, r.peersFile)
	if err != nil {
		return err
	}
	var l config.PeerList
	if err := jsonfile.Decode(text, &l); err != nil {
		return err
	}
	r.annotations, r.config.Peers = p.Annotations, nil
	for _, peer := range l.Peers {
		if peer.Name != r.config.Name {
			peer.Address = k.p2pAddress(peer.Address)
			r.config.Peers = append(r.config.Peers, peer)
		}
	}
	for _, name := range append([]string{config.FirstStartFile, config.StartedFile, config.SizesFile, faultfile.Name}, topology.LinkFiles...) {
		if err := k.copyOptional(ctx, p, r, name); err != nil {
			return err
		}
	}
	return os.WriteFile(k.configFile(p), r.config.Encode(), 0o600)
}

// copyOptional copies an optional file that is mounted next to the peers file.
func (k *FakeKubelet) copyOptional(ctx context.Context, p *corev1.Pod, r *process, name string) error {
	text, err := k.readFile(ctx, p, filepath.Join(filepath.Dir(r.peersFile), name))
	if err != nil {
		return err
	}

	dir := filepath.Dir(k.configFile(p))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if len(text) == 0 {
		return os.RemoveAll(filepath.Join(dir, name))
	}
	return os.WriteFile(filepath.Join(dir, name), text, 0o600)
}

// p2pAddress returns the local address for the name of a pod or its DNS name. It never changes.
func (k *FakeKubelet) p2pAddress(name string) string {
	name, _, _ = strings.Cut(name, ".")
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.p2pAddresses[name] == "" {
		k.p2pAddresses[name] = k.ports.Address(len(k.p2pAddresses))
	}
	return k.p2pAddresses[name]
}

// flagValue returns the value of a flag in the command of a pod.
func flagValue(p *corev1.Pod, flag string) string {
	command := p.Spec.Containers[0].Command
	return command[slices.Index(command, flag)+1]
}

// findVolume returns the volume of a path in the container, and the path in the volume.
func findVolume(p *corev1.Pod, path string) (corev1.VolumeSource, string) {
	for _, m := range p.Spec.Containers[0].VolumeMounts {
		for _, v := range p.Spec.Volumes {
			if rest, isInside := strings.CutPrefix(path, m.MountPath+"/"); isInside && v.Name == m.Name {
				return v.VolumeSource, rest
			}
		}
	}
	return corev1.VolumeSource{}, ""
}

// readFile returns a file that a pod mounts from a ConfigMap or Secret.
func (k *FakeKubelet) readFile(ctx context.Context, p *corev1.Pod, path string) ([]byte, error) {
	v, name := findVolume(p, path)
	switch {
	case v.ConfigMap != nil:
		var c corev1.ConfigMap
		err := k.client.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: v.ConfigMap.Name}, &c)
		return []byte(c.Data[name]), err
	case v.Secret != nil:
		var s corev1.Secret
		err := k.client.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: v.Secret.SecretName}, &s)
		return s.Data[name], err
	}
	return nil, fmt.Errorf("open %s: no such file or directory", path)
}

// volumePath returns the local path for a path on the volume of a claim. A new claim with the same name has
// an empty volume.
func (k *FakeKubelet) volumePath(ctx context.Context, p *corev1.Pod, path string) (string, error) {
	v, rest := findVolume(p, path)
	if v.PersistentVolumeClaim == nil {
		return "", fmt.Errorf("%s is not on a volume", path)
	}
	var c corev1.PersistentVolumeClaim
	err := k.client.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: v.PersistentVolumeClaim.ClaimName}, &c)
	return filepath.Join(k.dir, string(c.UID), rest), err
}
