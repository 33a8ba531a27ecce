package faults_test

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"time"
)

// addressBook has what the user's clients have stored for this chain.
type addressBook struct {
	console, metrics string
	nodes            map[string]string // of those that have been in the manifest since they were last seen
}

// checkNodes returns an error if a validator has moved.
func (b *addressBook) checkNodes(v view, members []string) error {
	maps.DeleteFunc(b.nodes, func(name, _ string) bool { return !slices.Contains(members, name) })

	for name, node := range v.nodes {
		if last, isKnown := b.nodes[name]; isKnown && last != node.address {
			return fmt.Errorf("%s has moved from %s to %s", name, last, node.address)
		}
		b.nodes[name] = node.address
	}
	return nil
}

// checkGateway returns an error unless some node serves the metrics, and any console.
func (b *addressBook) checkGateway(hasConsole bool) error {
	addresses := []string{b.metrics}
	if hasConsole {
		addresses = append(addresses, b.console)
	}

	for _, address := range addresses {
		c, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			return err
		}
		c.Close()
	}
	return nil
}
