package ledger

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// stakingExecution is the part of a BlockExecution that only networks with staking have.
type stakingExecution struct {
	*staking.Block
	hasRecords bool
	hasSigners bool
	// firstDrawn says that the winner is the first of the draw. Only such blocks pay a reward and count
	// absences. Otherwise a validator with an eager builder rule would take all rewards and judge all others.
	firstDrawn bool
	verified   *types.Certificate // see AssumeVerified; may be nil
}

func (e *BlockExecution) credit(account types.PublicKey, tokens uint64) {
	if tokens > 0 {
		e.mutableAccount(types.KeyedAccount(account)).Balance += tokens
	}
}

// checkStakingRecord is the part of CheckRecord for delegate, undelegate and unjail.
func (s *State) checkStakingRecord(r *types.Record, signer types.PublicKey) error {
	switch r.Type {
	case types.Delegate:
		return s.staking.CheckDelegate(signer, r.Validator)
	case types.Undelegate:
		return s.staking.CheckUndelegate(signer, r.Validator)
	}

	// The term is not checked, because this node may be a block behind the validator.
	if v, _ := s.staking.Validator(r.Validator); v.Status == staking.Jailed {
		return nil
	}

	return s.staking.CheckUnjail(r.Validator)
}

// applyStakingRecord applies a record of type delegate, undelegate or unjail.
func (e *BlockExecution) applyStakingRecord(r *types.Record) (err error) {
	switch owner, _ := r.Sender.Key(); r.Type {
	case types.Delegate:
		err = e.delegate(owner, r)
	case types.Undelegate:
		err = e.staking.Undelegate(owner, r.Validator, r.Amount, r.All)
	default:
		err = e.staking.Unjail(r.Validator)
	}

	if err == nil {
		e.markApplied(r)
	}
	return err
}

func (e *BlockExecution) delegate(owner types.PublicKey, r *types.Record) error {
	if balance := e.Account(r.Sender).Balance; balance < r.Amount {
		return reject("amount", "is %d: the sender has %d", r.Amount, balance)
	}
	if err := e.staking.Delegate(owner, r.Validator, r.Amount); err != nil {
		return err
	}

	e.mutableAccount(r.Sender).Balance -= r.Amount
	return nil
}

// applyOwnBond applies a stake change on a network with staking.
func (e *BlockExecution) applyOwnBond(r *types.Record) error {
	if _, _, err := e.checkIdentity(r, e.staking.Members()); err != nil {
		return err
	}

	minted, err := e.staking.Configure(r, types.MaxAmount-e.minted, e.height+eligibilityDelay)
	if err != nil {
		return err
	}

	e.minted += minted
	e.markApplied(r)
	return nil
}

// applySystemRecord verifies and applies signers or evidence. Neither needs replay protection: signers name
// their height, and a validator is banned only once.
func (e *BlockExecution) applySystemRecord(r *types.Record) error {
	err := r.ValidateBasic() // the proposer's own records were never decoded
	if err != nil {
		return err
	}

	switch {
	case r.Type == types.Signers:
		err = e.applySigners(r)
	case r.DoubleSign.Valid(e.state.network):
		err = e.staking.Ban(r.DoubleSign.Validator, r.DoubleSign.Height, r.ID())
	default:
		err = reject("doubleSign", "is invalid: %s must have signed both messages for this network",
			r.DoubleSign.Validator.Short())
	}

	if err == nil {
		e.staking.hasRecords = true
	}
	return err
}

// applySigners counts who signed the parent, and lets them confirm changes of the validator set. The state does
// not know the parent's hash, so package validation compares it with the certificate.
func (e *BlockExecution) applySigners(r *types.Record) error {
	if err := e.checkSigners(r); err != nil {
		return err
	}

	draw, err := lottery.NewDraw(e.state.seed, e.height, e.state.Participants())
	if err != nil {
		return err
	}

	e.staking.hasSigners = true
	e.staking.firstDrawn = draw.Winner(0) == e.winner
	if r.Certificate == nil {
		return nil
	}

	signed := make(map[types.PublicKey]bool, len(r.Certificate.Signatures))
	for _, s := range r.Certificate.Signatures {
		signed[s.Validator] = true
	}

	if e.staking.firstDrawn {
		present := make(map[types.PublicKey]bool, e.state.lastValidators.Len())
		for i := range e.state.lastValidators.Len() {
			key := e.state.lastValidators.At(i).Key
			present[key] = signed[key] || slices.Contains(r.Excused, key)
		}
		e.staking.CountBlock(e.proposer, present)
	}

	e.staking.Confirm(func(key types.PublicKey) bool { return signed[key] })
	return nil
}

func (e *BlockExecution) checkSigners(r *types.Record) error {
	switch {
	case e.staking.hasRecords:
		return reject("type", "is signers: only the first record of a block has this type")
	case r.Height != e.state.height:
		return reject("height", "is %d: it must be %d, the height of the parent", r.Height, e.state.height)
	case r.Certificate == nil:
		return nil
	case r.Height == 0:
		return reject("certificate", "is not allowed: no validator signs the genesis")
	}

	for _, key := range r.Excused {
		if _, found := e.state.lastValidators.Find(key); !found {
			return reject("excused", "has %s, which is not a validator of height %d", key.Short(), r.Height)
		}
	}

	err := r.Certificate.CheckQuorum(e.state.lastValidators)
	if err == nil {
		err = types.VerifyCertificates(e.state.network, []*types.Certificate{e.staking.unverified(r.Certificate)})[0]
	}
	if err != nil {
		return reject("certificate", "is invalid: %v", err)
	}

	return nil
}

// AssumeVerified states that all signatures of a certificate are valid. Those that the signers record of the block
// repeats are then not verified again. c may be nil.
func (e *BlockExecution) AssumeVerified(c *types.Certificate) {
	if e.staking != nil {
		e.staking.verified = c
	}
}

// unverified returns a certificate without the signatures that are known to be valid.
func (e *stakingExecution) unverified(c *types.Certificate) *types.Certificate {
	known := e.verified
	if known == nil || known.Height != c.Height || known.Round != c.Round || known.Block != c.Block {
		return c
	}

	rest := *c
	rest.Signatures = slices.DeleteFunc(slices.Clone(c.Signatures), func(s types.CertificateSignature) bool {
		return slices.Contains(known.Signatures, s)
	})
	return &rest
}

// finishStaking pays the reward, does the scheduled work and derives the validators from the pools.
func (e *BlockExecution) finishStaking() error {
	if !e.staking.hasSigners {
		return fmt.Errorf("the block at height %d does not start with a record of type signers", e.height)
	}

	if e.staking.firstDrawn {
		e.minted += e.staking.Reward(e.winner, e.reward())
	}

	if voters := e.staking.Finish().Voters(); !slices.Equal(voters, e.state.nextValidators.List()) {
		e.changedValidators = voters
	}
	e.events = e.staking.Events()

	return nil
}
