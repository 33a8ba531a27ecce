package bench

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// The scripts that connect a node to the router. Their arguments are the number of the node, and the process of its namespace or
// its megabits per second. Without segmentation offload, the kernel sends single packets. Its burst is one of them, and its
// buffer lasts for 100 ms.
const (
	routerScript = `
ip link add name "node$1" type veth peer name uplink netns "$2"
ip address add "10.0.$1.1/24" dev "node$1"
ip link set "node$1" up
echo 1 >/proc/sys/net/ipv4/ip_forward`

	nodeScript = `
ip link set lo up
ip address add "10.0.$1.2/24" dev uplink
ip link set uplink gso_max_segs 1 up
ip route add default via "10.0.$1.1"
tc qdisc add dev uplink root handle 1: htb default 1
tc class add dev uplink parent 1: classid 1:1 htb rate "$2mbit" burst 1600 cburst 1600 quantum 1514
tc qdisc add dev uplink parent 1:1 bfifo limit "$(($2 * 12500))"`
)

// moveToNamespaces gives each node a network namespace with a limited uplink, before its start. A further namespace routes
// between them. Clients keep their addresses, and are not limited. The host gets no device and no route.
func (n *network) moveToNamespaces(megabits int) {
	addresses := map[string]string{}
	for i, p := range n.Nodes {
		addresses[p.Name] = fmt.Sprintf("10.0.%d.2:9200", i)
	}

	router := newNamespace(n.b)
	for i, p := range n.Nodes {
		own := newNamespace(n.b)
		router.run(n.b, routerScript, i, own.pid)
		own.run(n.b, nodeScript, i, megabits)
		own.forward(n.b, p.Config.Listen.API)

		p.Config.Listen.P2P = addresses[p.Name]
		for j, peer := range p.Config.Peers {
			p.Config.Peers[j].Address = addresses[peer.Name]
		}
		n.check(os.WriteFile(p.ConfigFile, p.Config.Encode(), 0o600))

		script := fmt.Sprintf("#!/bin/sh\nexec nsenter --target %d --net %q \"$@\"\n", own.pid, p.Binary)
		p.Binary = filepath.Join(p.Dir, "start")
		n.check(os.WriteFile(p.Binary, []byte(script), 0o700))
	}
}

// namespace is a network namespace without a name. It ends with its processes, even if the benchmark is killed.
type namespace struct{ pid int }

func newNamespace(b *testing.B) namespace {
	for _, program := range []string{"ip", "tc", "nsenter"} {
		if _, err := exec.LookPath(program); err != nil {
			b.Skipf("%v: install iproute2 and util-linux", err)
		}
	}

	holder := exec.Command("cat") // ends with its input
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	input, err := holder.StdinPipe()
	check(b, err)

	err = holder.Start()
	if errors.Is(err, os.ErrPermission) {
		b.Skipf("cannot create a network namespace: %v: run the benchmark as root", err)
	}
	check(b, err)
	b.Cleanup(func() { check(b, errors.Join(input.Close(), holder.Wait())) })

	return namespace{holder.Process.Pid}
}

func (ns namespace) run(b *testing.B, script string, first, second int) {
	cmd := exec.Command("nsenter", "--target", strconv.Itoa(ns.pid), "--net",
		"sh", "-ec", script, "sh", strconv.Itoa(first), strconv.Itoa(second))
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("cannot set up a network namespace: %v: %s", err, out)
	}
}

// forward passes the connections to a loopback address of the host on to the same address in the namespace.
func (ns namespace) forward(b *testing.B, address string) {
	listener, err := net.Listen("tcp", address)
	check(b, err)
	b.Cleanup(func() { listener.Close() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go ns.relay(client, address)
		}
	}()
}

// relay must have a goroutine of its own, because its thread stays in the namespace, and ends with it.
func (ns namespace) relay(client net.Conn, address string) {
	defer client.Close()
	runtime.LockOSThread()

	if err := ns.enter(); err != nil {
		fmt.Fprintln(os.Stderr, "cannot enter a network namespace:", err)
		return
	}
	node, err := net.Dial("tcp", address)
	if err != nil {
		return // the node does not listen yet, and the client retries
	}
	defer node.Close()

	go func() {
		defer node.Close()
		_, _ = io.Copy(node, client) // both ends notice an error
	}()
	_, _ = io.Copy(client, node)
}

func (ns namespace) enter() error {
	file, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", ns.pid))
	if err != nil {
		return err
	}
	defer file.Close()

	return unix.Setns(int(file.Fd()), unix.CLONE_NEWNET)
}
