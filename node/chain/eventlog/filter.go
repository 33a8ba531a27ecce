package eventlog

import (
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// filter is a message.EventFilter in the terms of the log.
type filter struct {
	account   types.Account
	validator term // of its name or its key; empty: all
	kinds     []message.EventKind
}

func newFilter(f message.EventFilter) filter {
	out := filter{account: f.Account, kinds: slices.Compact(slices.Sorted(slices.Values(f.Kinds)))}

	var key types.PublicKey
	switch {
	case f.Validator == "":
	case key.UnmarshalText([]byte(f.Validator)) == nil:
		out.validator = validatorTerm(key)
	default:
		out.validator = nameTerm(f.Validator)
	}

	return out
}

func (f filter) hasAccount() bool { return f.account.Kind != types.NoAccount }

func (f filter) allowsKind(kind staking.EventKind) bool {
	return len(f.kinds) == 0 || slices.Contains(f.kinds, message.EventKind(kind))
}

// terms returns terms of which each matching event has at least one.
func (f filter) terms() (terms []term) {
	owner, isKeyed := f.account.Key()

	switch {
	case isKeyed && f.allowsKind(staking.EventSlash):
		return []term{accountTerm(owner), kindTerm(staking.EventSlash)}
	case isKeyed:
		return []term{accountTerm(owner)}
	case f.hasAccount():
		return nil // an open account cannot delegate
	case len(f.kinds) > 0:
		for _, kind := range f.kinds {
			terms = append(terms, kindTerm(staking.EventKind(kind)))
		}
		return terms
	case f.validator != "":
		return []term{f.validator}
	}

	return []term{anyTerm}
}

// allows reports whether an event matches. A slash must also have cost the account tokens.
func (f filter) allows(e *staking.Event) bool {
	isOwner := !e.Account.IsZero() && types.KeyedAccount(e.Account) == f.account
	if f.hasAccount() && !isOwner && e.Kind != staking.EventSlash {
		return false
	}

	return f.allowsKind(e.Kind) && f.allowsValidator(e)
}

func (f filter) allowsValidator(e *staking.Event) bool {
	isSelected := func(key types.PublicKey, name string) bool {
		return f.validator == "" || f.validator == validatorTerm(key) || f.validator == nameTerm(name)
	}

	if e.Kind != staking.EventWeights {
		return isSelected(e.Validator, e.Name)
	}
	return slices.ContainsFunc(e.Weights, func(w staking.WeightChange) bool { return isSelected(w.Validator, w.Name) })
}
