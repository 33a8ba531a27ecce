// Package floatcheck finds the numbers that a tool changes if it reads JSON with 64-bit floats and writes it again, as
// JavaScript, Python's json.tool and jq 1.6 do.
package floatcheck

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strconv"
)

// JSON returns an error for the first number of a text that such a tool would change.
func JSON(text []byte) error {
	tokens := json.NewDecoder(bytes.NewReader(text))
	tokens.UseNumber()

	var previous json.Token // the key of a value
	for {
		token, err := tokens.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		if number, isNumber := token.(json.Number); isNumber && !survives(number) {
			return fmt.Errorf("a float64 changes the number %s after %q", number, previous)
		}
		previous = token
	}
}

func survives(number json.Number) bool {
	float, err := number.Float64()
	if err != nil {
		return false
	}

	before, _ := new(big.Rat).SetString(number.String())
	after, _ := new(big.Rat).SetString(strconv.FormatFloat(float, 'f', -1, 64))
	return before.Cmp(after) == 0
}
