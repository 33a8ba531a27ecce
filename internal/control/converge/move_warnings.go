package converge

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// ReplaceOnDrainWarnings returns the settings of a spec with which replaceOnDrain does not move a local volume in time.
func ReplaceOnDrainWarnings(spec *v1alpha1.PosNetworkSpec, hasBudgets bool) (warnings []string) {
	const loss = "a drain that destroys local disks"
	warn := func(format string, args ...any) {
		warnings = append(warnings, "replaceOnDrain "+fmt.Sprintf(format, args...))
	}

	if !hasBudgets {
		warn("needs podDisruptionBudgets: without them, %s does not wait for a move", loss)
	}
	if spec.Hibernate {
		warn("does not protect a hibernated network: %s loses its chain", loss)
	}
	if spec.Paused {
		warn("moves no node of a paused network: %s loses volumes", loss)
	}

	nodes := topology.Validators(spec)
	var set []StakeRange
	for _, v := range nodes {
		set = append(set, NewStakeRange(v.Name, v.Stake))
	}

	consequence := loss + " halts the chain"
	if isHeld := len(nodes) == 1 || !ptr.Deref(spec.Disruption.AllowQuorumLoss, true); isHeld && hasBudgets {
		consequence = "with a local volume, it holds up the drain of its host"
	}
	for i, v := range nodes {
		if isCritical(set, i) {
			warn("cannot move %s, which has a third of the stake or more: %s", v.Name, consequence)
		}
	}

	return warnings
}
