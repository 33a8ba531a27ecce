// Package watch polls a network that runs on this host, and derives what is shown of it.
package watch

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Network is a network to poll.
type Network struct {
	ID       types.Hash           // of the genesis
	Manifest *v1alpha1.PosNetwork // must not be modified
	Nodes    []Node               // leaving validators last; none during a reset
	Links    topology.Links       // that all nodes must apply
	Progress string               // the change that is being made; empty: none

	Faults    map[string]message.Faults // that a test requires, by validator
	Authority types.PrivateKey          // signs the orders for faults

	EndsOtherFaults bool // also those for which this watcher has seen no confirmation
	// ConfirmedFaults are those that each node must have already when it is polled.
	ConfirmedFaults []message.FaultNotice

	Reverts uint32 // how often the network went back to a checkpoint
	Flags   string // for advice: see conditions.Observation

	Origin *genesis.Origin // the snapshot whose accounts the genesis has; nil: it has only those of the manifest
}

// History identifies one sequence of blocks. It changes with each reset and each revert.
type History struct {
	network types.Hash
	reverts uint32
}

// History returns the current one.
func (n Network) History() History { return History{n.ID, n.Reverts} }

// Node is a node to poll. Its addresses are host:port, and empty if it does not listen.
type Node struct {
	poll.Target        // Address is that of the client API for this process
	API         string // address of the client API for the user and other hosts
	Console     string
	Metrics     string
	Pprof       bool   // Metrics also serves profiles
	Program     string // path of the user's build of the node; empty: the stock node
	PID         int    // process ID; 0: there is no process
	Stopped     bool   // by the user, until started; false without a process: it will be restarted
	IsArchive   bool   // it keeps all blocks
	StorageSize uint64 // bytes, by the manifest
	LastHeight  uint64 // of an archive when it was last stopped; 0: unknown

	LinkHashes nodestatus.LinkHashes // of the regions and bandwidths that it must apply
}

// URL returns the websocket URL of the client API for the user.
func (n Node) URL() string { return "ws://" + n.API + "/ws" }

// PprofCommand returns the command that records a CPU profile from a metrics port, which is host:port.
func PprofCommand(metrics string) string {
	return "go tool pprof http://" + metrics + "/debug/pprof/profile"
}

// Share is one participant's share of the lottery.
type Share struct {
	Expected float64 // of all draws, 0 to 1, by the stakes at each
	Won      float64 // of all blocks, 0 to 1
	Wins     uint64
}

// Snapshot is the state of a network at one time.
type Snapshot struct {
	Network
	Time      time.Time
	Starting  bool // some validators have not started or connected yet: the status is premature
	Status    v1alpha1.PosNetworkStatus
	Polled    *nodemonitor.Snapshot
	Head      message.Status   // of the node with the confirmed height; empty: no node responds
	NewBlocks []message.Winner // since the previous snapshot, oldest first; none while the network starts
	Fairness  *message.Fairness
	Shares    map[string]Share // by validator
	Others    Share            // guests, and validators that left

	// Drawn is the share of the audited draws that selected a validator first, by name. The rest selected others.
	// Unlike Share.Won, it is what the verdict of Fairness is about.
	Drawn map[string]float64
}

// Online returns the number of validators that respond.
func (s *Snapshot) Online() (n int) {
	for _, v := range s.Status.ValidatorStatuses {
		if v.Online {
			n++
		}
	}
	return n
}

// withPunished returns the validator set with the jailed and banned validators, which have had draws, too.
func withPunished(o conditions.Observation) *message.Validators {
	if o.Validators == nil || o.Staking == nil || o.Fairness == nil {
		return o.Validators
	}

	wins := map[types.PublicKey]uint64{}
	for _, p := range o.Fairness.Participants {
		if p.Key != nil {
			wins[*p.Key] = p.Won
		}
	}

	all := *o.Validators
	all.Validators = slices.Clone(all.Validators)
	for _, v := range o.Staking.Validators {
		isInSet := slices.ContainsFunc(all.Validators, func(one message.Validator) bool { return one.Key == v.Key })
		if v.ConfiguredStake > 0 && !isInSet {
			all.Validators = append(all.Validators, message.Validator{Name: v.Name, Key: v.Key, Won: wins[v.Key]})
		}
	}

	return &all
}

// lotteryShares returns the share of each validator by name, and that of all other participants.
// Before the first audited draw, the expected shares are those of the current stakes.
func lotteryShares(v *message.Validators, audit *message.Fairness, height uint64) (map[string]Share, Share) {
	shares := map[string]Share{}
	if v == nil {
		return shares, Share{}
	}
	isAudited := audit != nil && audit.Draws > 0
	names := map[types.PublicKey]string{}
	for _, one := range v.Validators {
		names[one.Key] = one.Name
		s := Share{Won: ratio(float64(one.Won), float64(height)), Wins: one.Won}
		if !isAudited {
			s.Expected = ratio(float64(one.EffectiveStake), float64(v.TotalStake))
		}
		shares[one.Name] = s // Expected stays 0 until the validator takes part in a draw
	}
	if !isAudited {
		return shares, Share{}
	}
	others := audit.Others
	for _, p := range audit.Participants {
		name := ""
		if p.Key != nil {
			name = names[*p.Key] // the name of a guest is that of its host: only the key identifies it
		}
		if name == "" {
			others.Expected += p.Expected
			others.Won += p.Won
			continue
		}
		s := shares[name]
		s.Expected = ratio(p.Expected, float64(audit.Draws))
		shares[name] = s
	}
	return shares, Share{
		Expected: ratio(others.Expected, float64(audit.Draws)),
		Won:      ratio(float64(others.Won), float64(height)),
		Wins:     others.Won,
	}
}

// drawnShares returns the value of Snapshot.Drawn.
func drawnShares(v *message.Validators, audit *message.Fairness) map[string]float64 {
	if v == nil || audit == nil || audit.Draws == 0 {
		return nil
	}

	observed := map[types.PublicKey]uint64{}
	for _, p := range audit.Participants {
		if p.Key != nil {
			observed[*p.Key] = p.Observed
		}
	}

	shares := map[string]float64{}
	for _, one := range v.Validators {
		shares[one.Name] = float64(observed[one.Key]) / float64(audit.Draws)
	}

	return shares
}

func ratio(part, whole float64) float64 {
	if whole == 0 {
		return 0
	}
	return part / whole
}
