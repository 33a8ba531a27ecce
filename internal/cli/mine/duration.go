package mine

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

var errInvalidDuration = errors.New("must be a duration such as 90m or 1h30m, or whole days such as 14d, of at most 100 years")

// durationOrDays is the value of a flag that accepts whole days in addition to Go's durations.
type durationOrDays time.Duration

func (d *durationOrDays) Set(text string) error {
	if parsed, err := time.ParseDuration(text); err == nil {
		*d = durationOrDays(parsed)
		return nil
	}

	number, hasUnit := strings.CutSuffix(text, "d")
	days, err := strconv.ParseUint(number, 10, 64)
	if !hasUnit || err != nil || days > uint64(math.MaxInt64/day) {
		return errInvalidDuration
	}

	*d = durationOrDays(time.Duration(days) * day)
	return nil
}

func (d *durationOrDays) String() string {
	if *d == 0 {
		return "0" // the help would show "0s" as a default
	}
	return time.Duration(*d).String()
}

func (*durationOrDays) Type() string { return "duration" }
