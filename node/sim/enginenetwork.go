package sim

import (
	"time"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// Engines configures a network whose nodes run the whole engine.
type Engines struct {
	Clients          int
	KeepBlocks       uint64        // minimum number of blocks on each node; 0: all
	SnapshotInterval uint64        // heights between snapshots
	IdleTime         time.Duration // until the clients start
	Spam             int           // records with nonce gaps that an attacker sends at once; 0: no attacker
	Defect           Defect        // of all nodes; nil: none

	staking     genesis.Staking
	protocol    uint32        // version; 0: that of a new network
	rule        string        // of all builders; empty: buildOnDemand
	farDelay    time.Duration // of all messages from and to node 0, in addition to Scenario.Delay
	liveness    bool          // see livenessMode
	guests      uint32        // the most that the genesis admits
	dataBytes   int           // of each signed transfer
	clientPause time.Duration // the shortest time between two records of a client
	witness     witness       // nil: none

	// drive changes the network and advances its time, before the run continues to its end; nil: none.
	drive func(*Simulation)
}

// witness is notified of all that an engine learns from its peers or tells them, before the engine acts on it.
type witness interface {
	onStart(p *engineProcess)
	onReceive(p *engineProcess, from types.PublicKey, m rawMessage)
	onBroadcast(p *engineProcess, m rawMessage) // including what an order withholds
	onLink(p *engineProcess, peer types.PublicKey, isConnected bool)
}

func (w *Simulation) setGenesis(g *genesis.Genesis) (err error) {
	w.reference, err = newReference(g)
	w.networkID = g.Network()
	return err
}

func (w *Simulation) hasLargeRecords() bool { return w.Engines != nil && w.Engines.dataBytes > 0 }
