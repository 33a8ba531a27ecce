package python_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func (in installation) testStatedLimits(t *testing.T) {
	const program = "from posnet import _responses; print(_responses.MAX_RESPONSE_SIZE, _responses._MAX_VALUES)"

	var size, values int
	_, err := fmt.Sscan(in.python(t, nil, "-c", program), &size, &values)
	check(t, err)

	limitstest.Expect(t, "response of a node", 1, size)
	limitstest.Expect(t, "response of a node", 2, values)
}
