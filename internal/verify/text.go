package verify

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/validation"
)

// Text writes the report as text.
func (r *Report) Text(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "network\t%s\nid\t%s\ngenesis\t%s\n", r.Network.Name, r.Network.ID, r.Network.trust())
	for i := range r.Chains {
		r.Chains[i].text(w)
	}
	r.lottery(w)
	return w.Flush()
}

func (n *Network) trust() string {
	if n.Pinned {
		return "from " + n.Genesis + " (set by --network or --genesis)"
	}
	return "from " + n.Genesis + ": compare the id with one that you trust, or set --network ID or --genesis"
}

func (c *Chain) text(w io.Writer) {
	fmt.Fprintf(w, "\nsource\t%s\n", c.Source)
	if f := c.Fault; f != nil {
		fmt.Fprintf(w, "FAULT\theight %d: %s: %s\n", f.Height, f.Field, f.Reason)
		if f.Expected != "" || f.Found != "" {
			fmt.Fprintf(w, "\texpected %s\n\tfound    %s\n", f.Expected, f.Found)
		}
	}
	if c.From == 1 {
		fmt.Fprintf(w, "blocks\t%d sound: hashes, links, times, state digests, certificates, beacon proofs, draws\n", c.Blocks)
	} else {
		fmt.Fprintf(w, "blocks\t%d sound, PARTIAL, from block %d on: hashes, links, times, certificates, beacon proofs\n", c.Blocks, c.From)
	}
	for _, what := range c.Unverified {
		fmt.Fprintf(w, "UNVERIFIED\t%s\n", what)
	}
	if c.ProvenBy != "" {
		fmt.Fprintf(w, "proven by\t%s\n", c.ProvenBy)
	}
	if c.SkippedSets {
		fmt.Fprintf(w, "SKIPPED\t%s\n", validation.SkippedSetsWarning)
	}
	if c.Trusted {
		fmt.Fprintf(w, "trusted\tthe chain contains the trusted block\n")
	}
	fmt.Fprintf(w, "records\t%s\nsignatures\t%d verified\n", c.records(), c.Signatures)
	fmt.Fprintf(w, "validators\tchanged at %d heights; %d blocks were created after round 0\n", c.Handovers, c.LateRounds)
	if s := c.State; s != nil && s.Staking != nil {
		t := s.Staking
		fmt.Fprintf(w, "state\t%s after block %d: %d accounts\n", s.Digest, c.Height, s.Accounts)
		fmt.Fprintf(w, "tokens\t%d minted - %d burned = %d in balances + %d bonded + %d pending + %d unbonding\n",
			s.Minted, t.Burned, s.Minted-t.Burned-t.Bonded-t.Pending-t.Unbonding, t.Bonded, t.Pending, t.Unbonding)
	} else if s != nil {
		fmt.Fprintf(w, "state\t%s after block %d: %d accounts with %d tokens, equal to the minted amount\n", s.Digest, c.Height, s.Accounts, s.Minted)
	}
	var total uint64
	for _, n := range c.Records {
		total += n
	}
	seconds := max(c.Seconds, 1e-3)
	fmt.Fprintf(w, "took\t%.1f s: %.0f blocks and %.0f records per second\n", c.Seconds, float64(c.Blocks)/seconds, float64(total)/seconds)
}

// records returns the number of records by type.
func (c *Chain) records() string {
	var total uint64
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(c.Records)) {
		total += c.Records[kind]
		parts = append(parts, fmt.Sprintf("%d %s", c.Records[kind], kind))
	}
	if total == 0 {
		return "none"
	}
	return fmt.Sprintf("%d: %s", total, strings.Join(parts, ", "))
}

func lotteryVerdict(f message.Fairness) string {
	switch {
	case nodestatus.HasTooFewDraws(f):
		return "no verdict"
	case f.Fair:
		return "fair"
	}

	return "UNFAIR"
}

func (r *Report) lottery(w io.Writer) {
	f := &r.Fairness
	if f.Draws == 0 {
		return
	}
	since := ""
	if f.FromHeight > 1 {
		since = fmt.Sprintf(" from height %d on", f.FromHeight)
	}
	fmt.Fprintf(w, "\nlottery\t%s over %s%s: p = %.3g, valid for any number of tests (unfair below %g)\n",
		lotteryVerdict(*f), printable.Count(f.Draws, "draw"), since, f.PValue, f.Significance)
	fmt.Fprintf(w, "fit\tp = %.3g: observed and expected draws, chi-square %.2f of %d degrees\n", f.GoodnessOfFit.PValue, f.GoodnessOfFit.Statistic, f.GoodnessOfFit.DegreesOfFreedom)
	fmt.Fprintf(w, "uniform\tp = %.3g: Kolmogorov-Smirnov distance %.4f\n", f.Uniformity.PValue, f.Uniformity.Statistic)
	fmt.Fprintf(w, "serial\tp = %.3g: correlation of each draw with the next %.4f\n", f.Serial.PValue, f.Serial.Statistic)
	fmt.Fprintf(w, "\nPARTICIPANT\tHEIGHTS\tEXPECTED\tDRAWN\tRANGE OF LUCK (%g%%)\tWON\tMISSED\n", 100*f.Confidence)
	for _, t := range f.Participants {
		row(w, t.Name, t, f.Confidence)
	}
	if f.Others.Heights > 0 {
		row(w, "others", f.Others, f.Confidence)
	}
}

func row(w io.Writer, name string, t message.ParticipantStats, confidence float64) {
	luck := rangeOfLuck(t, confidence)
	mark := ""
	if !luck.contains(t.Observed) {
		mark = " !"
	}
	fmt.Fprintf(w, "%s\t%d\t%.1f\t%d\t%d to %d%s\t%d\t%d\n", name, t.Heights, t.Expected, t.Observed, luck.low, luck.high, mark, t.Won, t.Missed)
}
