package convergetest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// This file has kubectl posnet fault, with the faults stop and disconnect, and what the nodes do with its orders.

// order is the faults of one node.
type order struct {
	message.Faults
	until second
}

// orderFault adds a fault to the annotation of the network, unless the command would refuse it.
func (u *user) orderFault(kind string, i int, duration second) {
	w := u.world
	n := w.network()

	request := livefault.NewRequest(kind+" "+nodeNames[i], w.now.time(), time.Duration(duration)*time.Second)
	admission, err := livefault.Network{PosNetwork: n}.Admit(must(livefault.Stored(n)), request, w.now.time())
	if err != nil {
		return
	}

	w.log("fault "+kind, nodeNames[i], "until", w.now+duration)
	u.lastEdit = w.now
	w.api.patch(n, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationFaults, must(json.Marshal(admission.Requests))))
}

func (u *user) clearFaults() {
	w := u.world
	w.api.patch(w.manifest, fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, v1alpha1.AnnotationFaults))
}

// isStopped reports whether a fault asks for the end of a member's pod, or has just done so.
func (w *world) isStopped(i int) bool {
	return slices.Contains(livefault.Stopped(must(livefault.Stored(w.manifest)), (w.now-reactionTime).time()), nodeNames[i])
}

// readFaultFile gives a new process the faults in the ConfigMap of the peers.
func (w *world) readFaultFile(i int) {
	text := find[*corev1.ConfigMap](w.api, resources.PeersName(networkKey.Name)).Data[faultfile.Name]
	if text == "" {
		return
	}

	file := must(faultfile.Parse([]byte(text))).At(w.now.time())
	if file.Network == w.chain.id && len(file.Faults) > 0 {
		faults := file.Order(nodeNames[i], nodeNames[:w.user.usedNames])
		w.nodes[i].order = order{Faults: faults, until: w.now + second(message.MaxFaultDuration/time.Second)}
	}
}

// followOrders cuts off each node that some order disconnects from all others.
func (w *world) followOrders() {
	var isCutOff [maxNodes]bool
	for k := range w.user.usedNames {
		if n := &w.nodes[k]; n.isRunning && w.now < n.order.until {
			for _, notice := range n.order.Notices {
				var name string
				if _, err := fmt.Sscanf(notice.Fault, "disconnect %s", &name); err == nil && w.now.time().Before(faultfile.End(notice)) {
					isCutOff[indexOf(name)] = true
				}
			}
		}
	}

	for i := range w.user.usedNames {
		if isCutOff[i] && !w.nodes[i].isCutOff {
			w.log("cut off", nodeNames[i])
			w.safety.surprise()
		}
		w.nodes[i].isCutOff = isCutOff[i]
	}
}

func (c client) SetFaults(_ context.Context, authority types.PrivateKey, f message.Faults) (message.FaultStatus, error) {
	w := c.world
	if authority.Public() != w.chain.genesis.Authority {
		return message.FaultStatus{}, message.Errorf(message.StatusForbidden, "the order lacks the signature of the authority")
	}

	n := &w.nodes[c.index]
	n.order = order{}
	if f.IsEmpty() {
		return message.FaultStatus{}, nil
	}

	n.order = order{Faults: f, until: w.now + max(1, second(f.Duration/time.Second))}
	return *n.order.status(w.now), nil
}

// status returns nil if the order has ended.
func (o order) status(now second) *message.FaultStatus {
	if now >= o.until {
		return nil
	}

	s := &message.FaultStatus{Test: o.Test, SecondsLeft: int(o.until - now)}
	for _, name := range slices.Sorted(slices.Values(o.Disconnect)) {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Disconnected: true})
	}
	for _, notice := range o.Notices {
		timeLeft := faultfile.End(notice).Sub(now.time())
		s.Active = append(s.Active, message.ActiveFault{Fault: notice.Fault, SecondsLeft: int(timeLeft / time.Second)})
	}

	return s
}
