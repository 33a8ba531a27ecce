package test

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/cli/shrink"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/simnet"
)

// explainTimeout ends the experiments on a host that is far slower than their budget assumes.
const explainTimeout = 3 * time.Minute

// explain adds the findings of experiments to the cause of a failed simulation. The verdict stands however they end.
func explain(ctx context.Context, o simnet.Options, r *testreport.Run, p *testreport.Progress) {
	ctx, cancel := context.WithTimeoutCause(ctx, explainTimeout, fmt.Errorf("their time limit is %v", explainTimeout))
	defer cancel()

	p.Print("  searching for the cause by experiment; Ctrl-C keeps the verdict")
	e, err := shrink.Explain(ctx, o, func(change string) { p.Update("  trying %.66s", change) })

	if finding := e.Finding(); finding != "" {
		r.AddFinding(finding)
	}

	r.Experiments = e.Summary()
	if err != nil {
		r.Experiments += fmt.Sprintf("; the experiments ended early: %v", cmp.Or(context.Cause(ctx), err))
	}
}
