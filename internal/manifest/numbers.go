package manifest

import (
	"regexp"
	"strconv"
	"strings"
)

var (
	onlyDigits   = regexp.MustCompile(`^[-+]?\d+$`)
	explicitBase = regexp.MustCompile(`(?i)^[-+]?0[box]`)
	// thousandsPoint matches a number such as 3.000, which is three thousand in much of the world.
	thousandsPoint = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}\.000$`)
)

// spellsNumber reports whether a text means exactly the number that YAML has read from it, and no other one.
func spellsNumber(text string, number int64, s *schema) bool {
	switch plain := strings.ReplaceAll(text, "_", ""); {
	case onlyDigits.MatchString(plain): // with a leading zero, YAML reads octal digits
		decimal, err := strconv.ParseInt(plain, 10, 64)
		return err == nil && decimal == number
	case explicitBase.MatchString(plain):
		return true
	case (s.IntOrString || s.isQuantity()) && s.accepts(text): // Kubernetes defines what a quantity means
		return true
	case thousandsPoint.MatchString(text):
		return false
	default: // a float, which is exact unless rounding has changed its digits
		return significantDigits(plain) == significantDigits(strconv.FormatInt(number, 10))
	}
}

// significantDigits returns 15 for -1.50e3. Unlike arithmetic, its time does not depend on the exponent.
func significantDigits(number string) string {
	mantissa, _, _ := strings.Cut(strings.ToLower(number), "e")

	return strings.Trim(strings.ReplaceAll(mantissa, ".", ""), "+-0")
}
