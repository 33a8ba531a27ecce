package local

import (
	"strconv"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ForkFeatures are the rules in which a fork differs from the original.
type ForkFeatures struct {
	Staking      bool
	MaxDataBytes int32 // 0: as in the original
	// ProtocolVersion replaces spec.protocolVersion, unless it is 0.
	ProtocolVersion int32
}

// AddFlags adds a flag for each feature.
func (f *ForkFeatures) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&f.Staking, "staking", false, "turn on staking with its defaults, and turn off guests")
	flags.Int32Var(&f.MaxDataBytes, "max-data-bytes", 0,
		"bytes of data that a transfer may carry; 0 keeps the limit of the original")
	flags.Int32Var(&f.ProtocolVersion, "protocol-version", 0,
		"protocol version of the copy (spec.protocolVersion), such as 2 for an older image; if none is set, a "+
			"network with staking uses version 3")

	var versions []string
	for version := range genesis.NewestVersion {
		versions = append(versions, strconv.Itoa(version+1))
	}
	usage.CompleteFlag(cmd, "protocol-version", usage.Complete(usage.Words(versions...)))
}

// Check validates the flags.
func (f *ForkFeatures) Check() error {
	if f.MaxDataBytes < 0 || f.MaxDataBytes > types.MaxDataBytes {
		return usage.Errorf("--max-data-bytes %d is invalid: must be 0 to %d", f.MaxDataBytes, types.MaxDataBytes)
	}
	if f.ProtocolVersion < 0 || f.ProtocolVersion > genesis.NewestVersion {
		return usage.Errorf("--protocol-version %d is invalid: must be 1 to %d",
			f.ProtocolVersion, genesis.NewestVersion)
	}

	return nil
}

// Apply sets the features in a spec. That is untyped, because one from a cluster may have fields that this program does not know.
func (f *ForkFeatures) Apply(spec map[string]any) {
	if f.ProtocolVersion > 0 {
		spec["protocolVersion"] = int64(f.ProtocolVersion)
	}
	if f.MaxDataBytes > 0 {
		ledger, hasLedger := spec["ledger"].(map[string]any)
		if !hasLedger {
			ledger = map[string]any{}
			spec["ledger"] = ledger
		}
		ledger["maxDataBytes"] = int64(f.MaxDataBytes)
	}
	if f.Staking && spec["staking"] == nil {
		spec["staking"] = map[string]any{}
		if console, hasConsole := spec["console"].(map[string]any); hasConsole {
			console["guests"] = false
		}
	}
}

func (f *ForkFeatures) applyTyped(spec *v1alpha1.PosNetworkSpec) error {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	if err != nil {
		return err
	}
	f.Apply(fields)

	return runtime.DefaultUnstructuredConverter.FromUnstructured(fields, spec)
}

// copyStaking gives the copy the rules and the configured validators of a network with staking. Weights would
// count delegations twice, because the snapshot returns them. Jailed and banned validators get new keys, too.
func copyStaking(spec *v1alpha1.PosNetworkSpec, s genesis.Staking, validators []message.StakingValidator) {
	spec.Staking = &v1alpha1.Staking{
		EpochBlocks:          int64(s.EpochBlocks),
		UnbondingBlocks:      int64(s.UnbondingBlocks),
		MaxDelegationPercent: ptr.To(int32(s.MaxDelegationPercent)),
		DoubleSign:           v1alpha1.DoubleSignPenalty{SlashPercent: ptr.To(int32(s.DoubleSign.SlashPercent))},
		Downtime: v1alpha1.DowntimePenalty{
			WindowBlocks:     int64(s.Downtime.WindowBlocks),
			MinSignedPercent: ptr.To(int32(s.Downtime.MinSignedPercent)),
			SlashPercent:     int32(s.Downtime.SlashPercent),
			JailBlocks:       int64(s.Downtime.JailBlocks),
		},
	}

	spec.Validators = nil
	for _, v := range validators {
		if v.ConfiguredStake > 0 {
			spec.Validators = append(spec.Validators, v1alpha1.Validator{
				Name: manifestName(v.Name), Stake: int64(v.ConfiguredStake), CommissionPercent: int32(v.CommissionPercent),
			})
		}
	}
}
