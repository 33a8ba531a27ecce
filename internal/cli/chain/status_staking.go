package chain

import (
	"fmt"
	"io"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// printStaking writes the tables of a network with staking to a tabwriter.
func printStaking(w io.Writer, s *message.Staking) {
	fmt.Fprintln(w, "\nVALIDATOR\tSTATE\tOWN\tDELEGATED\tPENDING\tCOMMISSION\tREWARDS\tSLASHED\tUPTIME")
	for _, v := range s.Validators {
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d%%\t%d\t%d\t%s\n", v.Name, validatorState(v, s.Head), v.OwnStake,
			v.DelegatedStake, v.PendingStake, v.CommissionPercent, v.Rewards, v.Slashed,
			output.Percent(v.Uptime.Signed, v.Uptime.Blocks))
	}

	t := s.Totals
	fmt.Fprintln(w, "\nBONDED\tPENDING\tUNBONDING\tBURNED\tEPOCH ENDS")
	fmt.Fprintf(w, "%d\t%d\t%d\t%d\t%s\n", t.Bonded, t.Pending, t.Unbonding, t.Burned,
		nodestatus.FormatEpochEnd(s.EpochEnd, s.EpochDelay))
	if len(s.Awaited) > 0 {
		fmt.Fprintf(w, "\n%s\n", nodestatus.ExplainAwaited(s.Awaited))
	}
}

func validatorState(v message.StakingValidator, head uint64) string {
	switch {
	case v.Kept:
		return string(v.State) + ", still votes"
	case v.State == message.ValidatorJailed && v.JailedUntil > head:
		return fmt.Sprintf("jailed until block %d", v.JailedUntil)
	case v.State == message.ValidatorActive && v.Maintenance:
		return "maintenance"
	}

	return string(v.State)
}
