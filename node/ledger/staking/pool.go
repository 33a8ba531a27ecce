package staking

import "math/big"

// initialShares is the number of shares per token in a new pool. With such fine shares, rounding costs
// a deposit less than one token until rewards have multiplied the pool by a million.
const initialShares = 1_000_000

// Shares is a part of a pool: an unsigned integer of 128 bits, big-endian.
type Shares [16]byte

// String returns the decimal form.
func (s Shares) String() string { return s.int().String() }

func (s Shares) int() *big.Int { return new(big.Int).SetBytes(s[:]) }

func (s Shares) isZero() bool { return s == Shares{} }

func (s Shares) plus(t Shares) Shares { return toShares(new(big.Int).Add(s.int(), t.int())) }

func (s Shares) minus(t Shares) Shares { return toShares(new(big.Int).Sub(s.int(), t.int())) }

// toShares converts a number that fits. All shares are part of a pool, and pool.accepts limits those.
func toShares(n *big.Int) (s Shares) {
	n.FillBytes(s[:])
	return s
}

func wide(n uint64) *big.Int { return new(big.Int).SetUint64(n) }

// mulDiv returns a*b/c, rounded down.
func mulDiv(a, b, c *big.Int) *big.Int {
	product := new(big.Int).Mul(a, b)
	return product.Div(product, c)
}

// pool is tokens that belong to the holders of its shares. A copy of it serves as an exchange rate.
// Every conversion rounds in favor of the pool.
type pool struct {
	Tokens uint64
	Shares Shares
}

// isWiped reports whether slashing has left shares without tokens. Their holders would take a part of
// any deposit.
func (p pool) isWiped() bool { return p.Tokens == 0 && !p.Shares.isZero() }

// value returns the tokens for shares of the pool.
func (p pool) value(s Shares) uint64 {
	if s.isZero() {
		return 0
	}

	return mulDiv(s.int(), wide(p.Tokens), p.Shares.int()).Uint64()
}

// issue returns the shares for a deposit. The pool must not be wiped.
func (p pool) issue(tokens uint64) *big.Int {
	if p.Shares.isZero() {
		return new(big.Int).Mul(wide(tokens), wide(initialShares))
	}

	return mulDiv(wide(tokens), p.Shares.int(), wide(p.Tokens))
}

// cost returns the fewest shares that are worth an amount, which is 1 to p.Tokens.
func (p pool) cost(tokens uint64) Shares {
	shares := toShares(p.issue(tokens))
	if p.value(shares) < tokens {
		shares = shares.plus(toShares(wide(1)))
	}

	return shares
}

// accepts reports whether a deposit gets at least one share, and all shares still fit in 128 bits.
func (p pool) accepts(tokens uint64) bool {
	if p.isWiped() {
		return false
	}

	shares := p.issue(tokens)
	return shares.Sign() > 0 && shares.Add(shares, p.Shares.int()).BitLen() <= 8*len(Shares{})
}

// deposit adds tokens that the pool accepts, and returns their shares.
func (p *pool) deposit(tokens uint64) Shares {
	shares := toShares(p.issue(tokens))
	p.Tokens += tokens
	p.Shares = p.Shares.plus(shares)
	return shares
}

// withdraw removes shares and returns their tokens. The last shares take all that rounding has left.
func (p *pool) withdraw(shares Shares) uint64 {
	tokens := p.value(shares)
	p.Tokens -= tokens
	p.Shares = p.Shares.minus(shares)
	return tokens
}

// burn removes a percentage of the tokens and returns them. It rounds up, or small stakes would escape.
func (p *pool) burn(percent uint64) uint64 {
	burned := (p.Tokens*percent + 99) / 100 // amounts have 53 bits, so the product fits
	p.Tokens -= burned
	return burned
}
