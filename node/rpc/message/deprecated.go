package message

import (
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Types converts a header to the form that is hashed.
//
// Deprecated: Use [Header.ToHeader].
func (h Header) Types() (*types.Header, error) { return h.ToHeader() }

// Verify checks a proof with the trusted validators of its height.
//
// Deprecated: Use package client/light.
func (p *Proof) Verify(network types.Hash, trusted *types.ValidatorSet) error {
	if err := p.Check(); err != nil {
		return err
	}
	if err := p.Header.verify(p.Certificate, network, trusted); err != nil {
		return fmt.Errorf("the proof of record %s: %w", p.ID.Short(), err)
	}
	return nil
}

// Verify checks a change with the trusted validators of its height, and returns the next ones.
//
// Deprecated: Use package client/light, which can also skip changes in protocol version 3.
func (c *ValidatorSetChange) Verify(network types.Hash, trusted *types.ValidatorSet) (*types.ValidatorSet, error) {
	header, next, err := c.Decode()
	if err != nil {
		return nil, err
	}

	if err := c.Header.verify(c.Certificate, network, trusted); err != nil {
		return nil, fmt.Errorf("validator set change at height %d: %w", header.Height, err)
	}
	if next.Hash() != header.NextValidators {
		return nil, fmt.Errorf("validator set change at height %d names other validators than its header binds", header.Height)
	}
	return next, nil
}

func (h Header) verify(c *types.Certificate, network types.Hash, trusted *types.ValidatorSet) error {
	switch header, err := h.ToHeader(); {
	case err != nil:
		return err
	case h.Network != network:
		return fmt.Errorf("the block is of network %s, not of %s", h.Network, network)
	case h.Validators != trusted.Hash():
		return fmt.Errorf("block %d has other validators than the trusted ones", h.Height)
	case c == nil || c.Height != h.Height || c.Block != header.Hash():
		return fmt.Errorf("the certificate is not that of block %d", h.Height)
	}

	return c.Verify(network, trusted) //nolint:staticcheck // only deprecated methods call this one
}
