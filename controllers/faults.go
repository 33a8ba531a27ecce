package controllers

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/types"
)

// addFaultFile adds the current faults to the desired ConfigMap of the peers, which all pods mount. A new process
// reads them there before its first message. Nodes that run get orders, because the kubelet updates a volume late.
//
// The result is the value of resources.AnnotationPeers. It changes with the file, which hastens that update.
func (s *observedState) addFaultFile(d *desiredState) (revision string) {
	revision = resources.PeersHash(d.topology.Peers)
	file := s.faults.File(s.test)
	if len(file.Faults) == 0 {
		return revision
	}

	data := file.Encode(s.networkID())
	s.addPeersFile(d, faultfile.Name, string(data))

	return types.SumHash(append(data, revision...)).String()
}

// addPeersFile adds a file to the desired ConfigMap of the peers.
func (s *observedState) addPeersFile(d *desiredState, name, content string) {
	for _, o := range d.objects.Shared {
		if c, ok := o.(*corev1.ConfigMap); ok && c.Name == resources.PeersName(s.network.Name) {
			c.Data[name] = content
		}
	}
}

// hasFaults reports whether status or fault file list a fault. Both then change with the time.
func (s *observedState) hasFaults() bool {
	return len(s.faults.Status()) > 0 || len(s.faults.File(s.test).Faults) > 0
}
