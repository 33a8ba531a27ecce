package test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	limitstest.Expect(t, "[experiment]", 0, maxCombinations)
	limitstest.Expect(t, "[experiment]", 1, maxReportedSeeds)
	limitstest.Expect(t, "[experiment]", 2, maxParallel)
}
