package types

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
)

// MaxAmount is the largest amount, stake or balance, and the limit of all minted tokens.
// 2^53 - 1 is the largest integer that every JSON parser represents exactly.
const MaxAmount uint64 = 1<<53 - 1

// ParseInteger parses a JSON number that must be an integer from low to MaxAmount.
func ParseInteger(text string, low uint64) (uint64, error) {
	if text == "" || text[0] != '-' && (text[0] < '0' || text[0] > '9') {
		return 0, integerError(text, "", low)
	}
	if strings.ContainsAny(text, ".eE") {
		return 0, integerError(text, ", written with a fraction or an exponent", low)
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n < low || n > MaxAmount {
		return 0, integerError(text, "", low)
	}
	return n, nil
}

func integerError(text, detail string, low uint64) error {
	return fmt.Errorf("is %s%s: it must be an integer from %d to %d", truncate(text), detail, low, MaxAmount)
}

// maxQuotedBytes limits how much of an invalid value an error quotes.
const maxQuotedBytes = 64

// truncate returns the beginning of an invalid value for an error.
func truncate(s string) string { return printable.Line(s, maxQuotedBytes) }

// Time is nanoseconds since the Unix epoch. In JSON it is a number of seconds with up to
// nine decimals. It is never converted to a float, which would lose precision.
type Time int64

// TimeOf converts a time.Time.
func TimeOf(t time.Time) Time { return Time(t.UnixNano()) }

// RoundUp returns the first whole microsecond that is not before t. Use it for the time of each new record or
// genesis, whose id depends on every digit: many JSON tools read a number as a float64, which holds microseconds
// (until the year 2242) but not nanoseconds. Rounding down could make a record older than its genesis.
func (t Time) RoundUp() Time {
	const step = Time(time.Microsecond)
	return t + (step-t%step)%step
}

// Std converts to a time.Time in UTC.
func (t Time) Std() time.Time { return time.Unix(0, int64(t)).UTC() }

// Sub returns the duration t-u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Add returns t+d.
func (t Time) Add(d time.Duration) Time { return t + Time(d) }

// String returns the seconds since the epoch without trailing zeros.
func (t Time) String() string {
	if t < 0 {
		return "-" + seconds(-uint64(t))
	}
	return seconds(uint64(t))
}

func seconds(nanos uint64) string {
	b := strconv.AppendUint(make([]byte, 0, 20), nanos/1e9, 10)
	if nanos %= 1e9; nanos == 0 {
		return string(b)
	}
	b = append(b, '.')
	for unit := uint64(1e8); nanos > 0; unit /= 10 {
		b = append(b, '0'+byte(nanos/unit))
		nanos %= unit
	}
	return string(b)
}

// MarshalJSON implements json.Marshaler.
func (t Time) MarshalJSON() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalJSON implements json.Unmarshaler.
func (t *Time) UnmarshalJSON(b []byte) error {
	v, err := ParseTime(string(b))
	if err != nil {
		return err
	}
	*t = v
	return nil
}

// ParseTime parses seconds since the epoch, from 0 to about 9.2e9, with up to nine
// decimals and without an exponent.
func ParseTime(text string) (Time, error) {
	whole, frac, dotted := strings.Cut(text, ".")
	if dotted && (frac == "" || len(frac) > 9) || !digits(whole) || frac != "" && !digits(frac) {
		return 0, timeError(text)
	}
	nanos, err := strconv.ParseInt(whole+frac+"000000000"[len(frac):], 10, 64)
	if err != nil {
		return 0, timeError(text)
	}
	return Time(nanos), nil
}

func timeError(text string) error {
	return fmt.Errorf("is %s: it must be seconds since 1970 as a plain JSON number, not negative, with at most nine decimals", truncate(text))
}

func digits(s string) bool {
	for _, c := range s {
		if c < '0' || c > '9' {
			return false
		}
	}
	return s != ""
}
