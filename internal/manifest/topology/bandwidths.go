package topology

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/config"
)

// bandwidthPattern matches what the rule of v1alpha1.Bandwidth accepts. With three decimals, each value is a whole number of bits.
var bandwidthPattern = regexp.MustCompile(`^([0-9]{1,9})(?:[.]([0-9]{1,3}))? ?([kMG])(?:bit|bps|bit/s)$`)

// bitsPerThousandth has the last decimal place of each unit, by the unit's prefix.
var bitsPerThousandth = map[string]uint64{"k": 1, "M": 1_000, "G": 1_000_000}

// ParseBandwidth returns the bits per second of a text such as 20Mbit, if a node can have that bandwidth.
func ParseBandwidth(text v1alpha1.Bandwidth) (bitsPerSecond uint64, err error) {
	parts := bandwidthPattern.FindStringSubmatch(string(text))
	if parts == nil {
		return 0, errors.New("a bandwidth is a number with the unit kbit, Mbit or Gbit, such as 20Mbit")
	}

	whole, decimals, prefix := parts[1], parts[2], parts[3]
	thousandths, _ := strconv.ParseUint(whole+(decimals + "000")[:3], 10, 64) // it has at most 12 digits
	bitsPerSecond = thousandths * bitsPerThousandth[prefix]

	if bitsPerSecond < config.MinBandwidth || bitsPerSecond > config.MaxBandwidth {
		return 0, fmt.Errorf("a bandwidth is from %s to %s, such as 20Mbit: for no limit, omit the field or set it to null",
			FormatBandwidth(config.MinBandwidth), FormatBandwidth(config.MaxBandwidth))
	}
	return bitsPerSecond, nil
}

// FormatBandwidth returns the exact text of a bandwidth, in the largest unit that can express it. The text of 0 is empty,
// as for a validator without a limit.
func FormatBandwidth(bitsPerSecond uint64) v1alpha1.Bandwidth {
	if bitsPerSecond == 0 {
		return ""
	}

	prefix := "k"
	for _, larger := range []string{"M", "G"} {
		if step := bitsPerThousandth[larger]; bitsPerSecond >= 1000*step && bitsPerSecond%step == 0 {
			prefix = larger
		}
	}

	thousandths := bitsPerSecond / bitsPerThousandth[prefix]
	number := strings.TrimRight(fmt.Sprintf("%d.%03d", thousandths/1000, thousandths%1000), "0")

	return v1alpha1.Bandwidth(strings.TrimSuffix(number, ".") + prefix + "bit")
}

// CheckBandwidths returns the errors of a spec's bandwidths. Its schema cannot find those that are out of range.
func CheckBandwidths(spec *v1alpha1.PosNetworkSpec) (errs field.ErrorList) {
	for i, v := range spec.Validators {
		if _, err := ParseBandwidth(v.Bandwidth); err != nil && v.Bandwidth != "" {
			errs = append(errs, field.Invalid(field.NewPath("spec", "validators").Index(i).Child("bandwidth"), string(v.Bandwidth), err.Error()))
		}
	}

	return errs
}

// bitsPerSecondOf returns the bandwidth of an entry of a valid spec, or 0 if it has no limit.
func bitsPerSecondOf(v v1alpha1.Validator) uint64 {
	bitsPerSecond, _ := ParseBandwidth(v.Bandwidth)

	return bitsPerSecond
}

func planBandwidths(validators []Validator) (b config.Bandwidths) {
	for _, v := range validators {
		if v.BitsPerSecond == 0 {
			continue
		}

		if b.BitsPerSecond == nil {
			b.BitsPerSecond = map[string]uint64{}
		}
		b.BitsPerSecond[v.Name] = v.BitsPerSecond
	}

	return b
}
