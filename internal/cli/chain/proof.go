package chain

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// maxProofBytes limits the size of a proof file. A chain with a thousand changes of a hundred
// validators, or 15,000 changes of four, has proofs of 40 MB.
const maxProofBytes = 64 << 20

// The limits of the items in the lists of a proof file. An empty item can take a kilobyte of memory.
const (
	// maxProofItems is more than maxProofBytes can hold: a genesis with the 350,000 accounts of the largest snapshot takes at
	// least 22 MB, and a validator or a signature at least 180 bytes.
	maxProofItems = 610_000
	// minItemBytes is less than the shortest item takes, an account. It keeps a small file from using much memory.
	minItemBytes = 60
	// maxShortItems are always decoded, so that the error names what a damaged proof lacks.
	maxShortItems = 10_000
)

func checkProofItems(data []byte) error {
	return jsonfile.CheckItems(data, min(max(len(data)/minItemBytes, maxShortItems), maxProofItems))
}

// maxIndentedChanges limits the proofs that are indented for people, which adds a third to their size.
const maxIndentedChanges = 100

type proofFlags struct {
	node         endpoint.Flags
	format       output.Format[proofResult]
	write, check string
	trust        string
	trusted      *light.TrustedBlock // parsed from trust
}

// proofResult is the output for a valid proof.
type proofResult struct {
	ID            types.Hash    `json:"id"`
	Height        uint64        `json:"height"`
	Time          time.Time     `json:"time"`
	Record        *types.Record `json:"record"`
	Signers       []string      `json:"signers"`
	SignedStake   uint64        `json:"signedStake"`
	TotalStake    uint64        `json:"totalStake"`
	Network       string        `json:"network"`
	NetworkID     types.Hash    `json:"networkId"`
	Pinned        bool          `json:"pinned"` // the id matches --network, or that of the block of --trust
	Block         types.Hash    `json:"block"`
	TrustedHeight uint64        `json:"trustedHeight,omitempty"`
	SkippedSets   bool          `json:"skippedSets"`
}

// NewProof returns the command proof.
func NewProof() *cobra.Command {
	var f proofFlags
	cmd := &cobra.Command{
		Use:   "proof [ID]",
		Short: "Prove that a record is in the chain",
		Long: `Fetch and verify a proof that the record ID is in a block. Save the proof with
--write. Anyone can then verify that file with --check, without a node. If the
record carries data, the proof shows that this data existed at the time of the
block.

You need not trust the node, but you must know the id of the network. Compare
the printed id with the one that you know, or pass it with --network. Anyone can
make a valid proof on a chain of their own. So without --network ID or --trust,
--check prints its result and exits with 3. An invalid proof exits with 1.

A proof starts at the genesis, so in a network with staking it grows with each
epoch. For a shorter proof, use --trust to start at a later block whose hash you
know. Pass the same --trust when you check the proof.`,
		Example: `  posnet proof 1e2f72e0ccc29cb02d7642145e97a3235f78698d30ece7567a2f4f144ecd79d1 --write proof.json
  posnet proof --check proof.json --network 2f782beca6c497e09ee1b67bd6a1202048f19e97f7e1364a58d415ce7b3ecd9e`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 && f.check == "" || len(args) > 0 && f.check != "" {
				return usage.Errorf("%s requires the id of a record or --check FILE", cmd.CommandPath())
			}
			if f.check != "" && f.write != "" {
				return usage.Errorf("--write requires the id of a record instead of --check")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			trusted, err := parseTrusted(f.trust)
			if err != nil {
				return err
			}
			f.trusted = (*light.TrustedBlock)(trusted)

			if f.check != "" {
				return f.checkFile(cmd)
			}
			return f.fetch(cmd, args[0])
		},
	}
	f.node.AddFlags(cmd)
	f.format.AddFlag(cmd)
	cmd.Flags().StringVar(&f.write, "write", "", "write the proof to this file")
	cmd.Flags().StringVar(&f.check, "check", "", "verify the proof in this file, without a node")
	cmd.Flags().StringVar(&f.trust, "trust", "", "start at this block instead of the genesis: HEIGHT:HASH")
	return cmd
}

func (f *proofFlags) fetch(cmd *cobra.Command, record string) error {
	id, err := parseRecordID(record)
	if err != nil {
		return err
	}

	c, err := endpoint.Connect(cmd.Context(), &f.node)
	if err != nil {
		return err
	}
	defer c.Close()

	var verified *light.VerifiedInclusion
	download := endpoint.Read[*light.InclusionProof](func(_ context.Context, c *endpoint.Connection) (p *light.InclusionProof, err error) {
		p, verified, err = f.download(cmd, c, id)
		return p, err
	})
	proof, err := download.Await(cmd.Context(), c, cmd.ErrOrStderr())
	if err != nil {
		c.NoteLag(cmd.ErrOrStderr())
		return c.ExplainUnknown(cmd.Context(), err, readProof(id).Need("the record"))
	}
	if err := f.node.CheckNetwork(verified.Genesis.Name, verified.Network); err != nil {
		return err
	}

	if f.write != "" { // first, because a closed pipe ends the process
		if err := writeProof(f.write, proof); err != nil {
			return err
		}
	}
	return f.print(cmd, proof, verified, "the node")
}

func readProof(id types.Hash) endpoint.Read[message.Proof] {
	return func(ctx context.Context, c *endpoint.Connection) (message.Proof, error) { return c.Proof(ctx, id) }
}

// download takes as long as the chain needs, and fails if the node stops making progress.
func (f *proofFlags) download(
	cmd *cobra.Command, c *endpoint.Connection, id types.Hash,
) (*light.InclusionProof, *light.VerifiedInclusion, error) {
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	stall := time.AfterFunc(endpoint.RequestTimeout, cancel)
	defer stall.Stop()

	line := output.NewStatusLine(cmd.ErrOrStderr())
	defer line.Clear()
	progress := func(height uint64) {
		stall.Reset(endpoint.RequestTimeout)
		line.Update("verified the validators up to block %d", height)
	}

	proof, verified, err := light.FetchWith(ctx, c.Client, id, light.FetchOptions{Trusted: f.trusted, Progress: progress})
	if err != nil && ctx.Err() != nil && cmd.Context().Err() == nil {
		err = fmt.Errorf("the node did not respond within %v: %w", endpoint.RequestTimeout, context.DeadlineExceeded)
	}

	return proof, verified, err
}

func encodeProof(proof *light.InclusionProof) ([]byte, error) {
	if len(proof.ValidatorSetChanges) > maxIndentedChanges {
		return json.Marshal(proof)
	}

	return json.MarshalIndent(proof, "", "  ")
}

func writeProof(path string, proof *light.InclusionProof) error {
	data, err := encodeProof(proof)
	if err != nil {
		return err
	}
	if len(data) >= maxProofBytes {
		return fmt.Errorf("the proof has %d bytes, and --check reads at most %d: start it at a later block with --trust",
			len(data), maxProofBytes)
	}
	if err := checkProofItems(data); err != nil {
		return fmt.Errorf("--check could not read the proof: %w", err)
	}

	if err := os.WriteFile(path, append(data, '\n'), 0o644); err != nil {
		return fmt.Errorf("cannot write the proof: %w", err)
	}
	return nil
}

func (f *proofFlags) checkFile(cmd *cobra.Command) error {
	data, err := jsonfile.Read(f.check, maxProofBytes)
	if err != nil {
		return fmt.Errorf("cannot read the proof: %w", err)
	}
	data = printable.ToUTF8(data)
	if err := checkProofItems(data); err != nil {
		return fmt.Errorf("%s is not a proof: %w", f.check, err)
	}

	proof := &light.InclusionProof{}
	if err := json.Unmarshal(data, proof); err != nil {
		return fmt.Errorf("%s is not a proof: %w", f.check, err)
	}
	verified, err := proof.VerifyFrom(f.trusted)
	if errors.Is(err, light.ErrNeedsTrustedBlock) {
		return fmt.Errorf("%w: set --trust HEIGHT:HASH, with a hash from a source other than this file", err)
	}
	if err != nil {
		return err
	}
	if err := f.node.CheckNetwork(verified.Genesis.Name, verified.Network); err != nil {
		return err
	}

	if err := f.print(cmd, proof, verified, "the file"); err != nil || f.isPinned() {
		return err
	}
	return usage.Unknown(errors.New("the proof is valid, but any chain could have made it: set --network to an id that you trust, or --trust"))
}

// isPinned reports whether the user has identified the chain. A name does not, because any chain can have it.
func (f *proofFlags) isPinned() bool {
	return f.node.HasNetworkID() || f.trusted != nil
}

// print reports what was proved, and the network that it relies on.
func (f *proofFlags) print(cmd *cobra.Command, p *light.InclusionProof, v *light.VerifiedInclusion, from string) error {
	r := proofResult{
		ID: p.Proof.ID, Height: v.Header.Height, Time: v.Header.Time.Std(), Record: p.Record.Record,
		SignedStake: v.SignedStake, TotalStake: v.TotalStake, SkippedSets: v.SkippedSets,
		Network: v.Genesis.Name, NetworkID: v.Network, Pinned: f.isPinned(), Block: v.Header.Hash(),
	}
	for _, validator := range v.Signers {
		r.Signers = append(r.Signers, validator.Name)
	}

	trust := "matches --network"
	if !r.Pinned {
		trust = "from " + from + ": compare it with an id that you trust, or set --network ID"
	}

	since := "genesis"
	if f.trusted != nil {
		r.TrustedHeight = f.trusted.Height
		since = fmt.Sprintf("the trusted block %d", f.trusted.Height)
		trust = "matches --trust"
	}

	text := fmt.Sprintf(`record %s is in block %d (record %d of %d, %s UTC)
certified by %s with %d of %d stake, after %d validator set changes since %s
network %s, id %s, %s`,
		r.ID, r.Height, p.Proof.Index+1, p.Proof.Count, r.Time.Format(time.DateTime),
		strings.Join(r.Signers, ", "), r.SignedStake, r.TotalStake, len(p.ValidatorSetChanges), since,
		r.Network, r.NetworkID, trust)
	if r.SkippedSets {
		text += "\n" + validation.SkippedSetsWarning
	}
	if len(r.Record.Data) > 0 {
		text += fmt.Sprintf("\ndata %s, signed by %s", describeData(r.Record.Data), r.Record.Sender)
	}
	if v.Genesis.Params.Staking.Enabled() {
		text += fmt.Sprintf("\nproofs of later records are shorter with --trust %d:%s", r.Height, r.Block)
	}

	return f.format.Print(cmd, r, text)
}

// describeData returns all of the data on one line that cannot control a terminal: as quoted text, or in hex.
func describeData(data []byte) string {
	if utf8.Valid(data) {
		return fmt.Sprintf("%q", data)
	}

	return fmt.Sprintf("%x (hex)", data)
}
