package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// blockArgument is a height, or some or all digits of a hash. A text such as 12345678 can be both.
type blockArgument struct {
	height int64
	digits string

	isHeight, isHash bool
}

func parseBlockArgument(args []string) (blockArgument, error) {
	if len(args) == 0 {
		return blockArgument{height: newestBlock, isHeight: true}, nil
	}

	var hash types.Hash
	if hash.UnmarshalText([]byte(usage.CleanHex(args[0]))) == nil {
		return blockArgument{digits: hash.String(), isHash: true}, nil
	}

	height, err := strconv.ParseInt(usage.Clean(args[0]), 10, 54) // JSON numbers are exact up to 2^53
	a := blockArgument{height: height, isHeight: err == nil && height >= 1}
	a.digits, a.isHash = usage.ShortenedHex(args[0])

	isTooLarge := errors.Is(err, strconv.ErrRange) && !nonDigit.MatchString(a.digits)
	if isTooLarge || (!a.isHeight && !a.isHash) {
		return a, usage.Errorf("HEIGHT %.80q is invalid: must be an integer from 1, or a hash; omit it for the newest block", args[0])
	}
	return a, nil
}

// resolve returns the height. A height that the chain has takes precedence over a hash.
func (a blockArgument) resolve(ctx context.Context, c *endpoint.Connection) (int64, error) {
	isReached := a.isHeight && a.height <= int64(c.Node.Height)
	if isReached || !a.isHash {
		return a.height, nil
	}

	if len(a.digits) == 2*len(types.Hash{}) {
		return findBlock(ctx, c, a.digits)
	}

	block, err := FindRecentBlock(ctx, c, a.digits)
	if err != nil && a.isHeight { // the node explains that it lacks the height
		return a.height, nil
	}
	return int64(block.Height), err
}

// findBlock returns the height of the block with a whole hash.
func findBlock(ctx context.Context, c *endpoint.Connection, hash string) (int64, error) {
	var block message.Block
	err := c.Do(ctx, message.OpBlock, map[string]any{"hash": hash, "items": false}, &block)

	return int64(block.Index), err
}

// FindRecentBlock returns the block whose hash begins with some digits. Nodes index only whole hashes, so it searches
// one page of the newest blocks.
func FindRecentBlock(ctx context.Context, c *endpoint.Connection, digits string) (message.Winner, error) {
	blocks, err := c.Winners(ctx, message.MaxWinners)
	if err != nil {
		return message.Winner{}, err
	}

	searched := len(blocks)
	blocks = slices.DeleteFunc(blocks, func(b message.Winner) bool { return !strings.HasPrefix(b.Hash.String(), digits) })
	if len(blocks) != 1 {
		return message.Winner{}, fmt.Errorf("cannot find the block %s, which matches %d of the newest %d hashes: use its height",
			digits, len(blocks), searched)
	}
	return blocks[0], nil
}
