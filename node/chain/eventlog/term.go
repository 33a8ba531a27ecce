package eventlog

import (
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// term is a property by which queries find events. No term is the beginning of another one.
type term string

// anyTerm is that of all events.
const anyTerm term = "*"

func accountTerm(owner types.PublicKey) term { return term("a" + string(owner[:])) }

// delegationTerm has only the beginning of the validator's key, which saves space. Readers compare the whole key.
func delegationTerm(owner, validator types.PublicKey) term {
	return term("d" + string(owner[:]) + string(validator[:8]))
}

func kindTerm(kind staking.EventKind) term { return term("k" + kind + "\x00") }

func nameTerm(name string) term { return term("n" + name + "\x00") }

func validatorTerm(key types.PublicKey) term { return term("v" + string(key[:])) }

func (t term) prefix() string { return postingPrefix + string(t) }

func addTerms(terms map[term]bool, e *staking.Event) {
	terms[anyTerm] = true
	terms[kindTerm(e.Kind)] = true

	if !e.Account.IsZero() {
		terms[accountTerm(e.Account)] = true
		terms[delegationTerm(e.Account, e.Validator)] = true
	}

	if e.Kind != staking.EventWeights {
		terms[validatorTerm(e.Validator)] = true
		terms[nameTerm(e.Name)] = true
	}
	for _, w := range e.Weights {
		terms[validatorTerm(w.Validator)] = true
		terms[nameTerm(w.Name)] = true
	}
}
