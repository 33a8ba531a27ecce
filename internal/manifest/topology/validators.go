package topology

import (
	"cmp"
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/config"
)

// Validator is a validator or full node of the spec, or one of its replicas.
type Validator struct {
	Name       string
	Entry      string // the name in spec.validators, which all its replicas share
	Region     string
	Stake      uint64         // tokens; 0: a full node
	Builder    config.Builder // spec.builder with the overrides of the validator
	RuleField  string         // field of the manifest with the builder rule, for errors
	KeepBlocks uint64         // 0: all
	VolumeSize resource.Quantity

	CommissionPercent uint64
	BitsPerSecond     uint64 // its bandwidth; 0: no limit
}

// newValidator returns replica 0 of a validator, with the builder and storage that apply to it.
func newValidator(spec *v1alpha1.PosNetworkSpec, v v1alpha1.Validator) Validator {
	out := Validator{
		Name: v.Name, Stake: uint64(v.Stake), RuleField: "spec.builder.when", Builder: builder(spec.Builder, v.Builder),
		KeepBlocks: uint64(ptr.Deref(spec.Storage.KeepBlocks, 0)), VolumeSize: spec.Storage.Size,
		CommissionPercent: uint64(v.CommissionPercent), Region: v.Region, BitsPerSecond: bitsPerSecondOf(v), Entry: v.Name,
	}
	if s := v.Storage; s != nil {
		out.VolumeSize = ptr.Deref(s.Size, out.VolumeSize)
		if s.Archive {
			out.KeepBlocks = 0
		}
	}
	return out
}

// Validators returns the validators of a spec with defaults, in their order, with one entry per
// replica: {name: small, replicas: 3} becomes small, small-1 and small-2. Replica 0 has the plain
// name, so that changing the number of replicas never replaces a key.
func Validators(spec *v1alpha1.PosNetworkSpec) []Validator {
	var out []Validator
	for i, v := range spec.Validators {
		one := newValidator(spec, v)
		if v.Builder != nil && v.Builder.When != "" {
			one.RuleField = fmt.Sprintf("spec.validators[%d].builder.when", i)
		}
		out = append(out, one)
		for r := 1; v.Replicas != nil && r < int(*v.Replicas); r++ {
			one.Name = v.Name + "-" + strconv.Itoa(r)
			out = append(out, one)
		}
	}
	return out
}

// ValidatorNames returns the names of Validators.
func ValidatorNames(spec *v1alpha1.PosNetworkSpec) []string {
	validators := Validators(spec)
	names := make([]string, len(validators))
	for i, v := range validators {
		names[i] = v.Name
	}
	return names
}

// builder returns the builder rule and its limits. Fields that are set in o, which may be nil, replace those of b.
func builder(b v1alpha1.Builder, o *v1alpha1.BuilderOverride) config.Builder {
	o = cmp.Or(o, &v1alpha1.BuilderOverride{})
	return config.Builder{
		When:       cmp.Or(o.When, b.When),
		Interval:   config.Duration(cmp.Or(o.Interval, b.Interval).Duration),
		MaxRecords: int(cmp.Or(o.MaxRecords, b.MaxRecords)),
		MaxBytes:   int(cmp.Or(o.MaxBytes, b.MaxBytes)),
	}
}
