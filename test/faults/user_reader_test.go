package faults_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
)

// readTimeout limits the requests to one node, which then counts as silent.
const readTimeout = 20 * time.Second

// view is what the client API shows at one time.
type view struct {
	nodes map[string]nodeView // those that respond

	// These are from the node with the most blocks.
	height     uint64
	validators message.Validators
	pools      []message.StakingValidator
}

type nodeView struct {
	message.Status
	address   string
	newBlocks []message.Block // since the last view
}

func (v view) names() []string { return slices.Sorted(maps.Keys(v.nodes)) }

// members returns the validators that vote on the next block.
func (v view) members() []message.Validator {
	return filter(v.validators.Validators, func(member message.Validator) bool { return member.EffectiveStake > 0 })
}

func (v view) isQuorum(group []message.Validator) bool {
	return 3*stakeOf(group) > 2*v.validators.TotalStake
}

// hasPendingWeights reports whether a validator is about to gain or lose more than its rewards.
func (v view) hasPendingWeights() bool {
	return slices.ContainsFunc(v.validators.Validators, func(member message.Validator) bool {
		low, high := min(member.Stake, member.EffectiveStake), max(member.Stake, member.EffectiveStake)
		return high-low > high/10
	})
}

// pool returns the zero value without staking.
func (v view) pool(name string) message.StakingValidator {
	for _, p := range v.pools {
		if p.Name == name && p.State != message.ValidatorRemoved {
			return p
		}
	}
	return message.StakingValidator{}
}

// reader follows the nodes of one chain, at whichever of some addresses they listen.
type reader struct {
	history *history
	ports   []*apiPort
}

type apiPort struct {
	address string
	client  *client.Client // nil: not connected
	node    string         // the last one that responded
	height  uint64         // up to which its blocks were read
}

// read returns an error only for a fork. It does not wait for frozen nodes.
func (r *reader) read(frozen map[string]int) (view, error) {
	v := view{nodes: map[string]nodeView{}}

	for _, p := range r.ports {
		if frozen[p.node] != 0 {
			continue
		}

		if err := r.readNode(p, &v); errors.Is(err, errFork) {
			return v, err
		} else if err != nil {
			p.close()
		}
	}

	return v, nil
}

func (r *reader) readNode(p *apiPort, v *view) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
	defer cancel()

	node := nodeView{address: p.address}
	if node.Status, err = p.status(ctx); err != nil {
		return err
	}
	if err := r.history.report(node.Name, node.Height, node.HeadHash); err != nil {
		return err
	}

	above := max(p.height+1, node.EarliestHeight) - 1
	if node.newBlocks, err = r.history.read(ctx, node.Name, p.client, above, node.Height); err != nil {
		return err
	}
	p.node = node.Name
	p.height = node.Height

	if len(v.nodes) == 0 || node.Height > v.height {
		if err := readValidators(ctx, p.client, node.Status, v); err != nil {
			return err
		}
	}
	v.nodes[node.Name] = node

	return nil
}

func readValidators(ctx context.Context, c *client.Client, s message.Status, v *view) error {
	var staking message.Staking
	validators, err := c.Validators(ctx, 0)
	if err == nil && s.Params.Staking.Enabled() {
		staking, err = c.Staking(ctx)
	}
	if err != nil {
		return err
	}

	v.height = s.Height
	v.validators = validators
	v.pools = staking.Validators

	return nil
}

func (r *reader) close() {
	for _, p := range r.ports {
		p.close()
	}
}

// status connects again if the node has restarted.
func (p *apiPort) status(ctx context.Context) (s message.Status, err error) {
	if p.client != nil {
		if s, err = p.client.Status(ctx); err == nil {
			return s, nil
		}
		p.close()
	}

	if p.client, err = client.Dial(ctx, p.address, client.Options{}); err != nil {
		return s, err
	}
	return p.client.Status(ctx)
}

func (p *apiPort) close() {
	if p.client != nil {
		p.client.Close()
		p.client = nil
	}
}
