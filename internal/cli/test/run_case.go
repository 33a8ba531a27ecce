package test

// The hidden command run-case is the other end of buildDriver. It reads one caseRequest from standard input, and prints one
// caseResponse. Both ends have the same version, so these types can change with any release.

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
)

const runCaseName = "run-case"

// caseRequest is a test with its settings applied. A program that read the files would see later edits, and all of their tests.
type caseRequest struct {
	Test        *v1alpha1.PosTest    `json:"test"`
	Network     *v1alpha1.PosNetwork `json:"network"`
	NetworkFile string               `json:"networkFile"`
	Snapshot    *genesis.Snapshot    `json:"snapshot,omitempty"`
	Latency     *time.Duration       `json:"latency,omitempty"`

	// With neither of these, the case is only checked.
	Seed      *uint64     `json:"seed,omitempty"`
	Processes *processRun `json:"processes,omitempty"`
}

type processRun struct {
	Dir   string       `json:"dir"`
	Ports ports.Config `json:"ports"`
}

type caseResponse struct {
	Version string                 `json:"version"`
	Refusal string                 `json:"refusal,omitempty"` // why the program cannot run the case
	Status  v1alpha1.PosTestStatus `json:"status,omitzero"`
}

// isResult reports whether the response to a run has a verdict, and the steps that it rests on.
func (r caseResponse) isResult() bool {
	switch r.Status.Verdict {
	case v1alpha1.VerdictPassed:
		return r.Version == release.Version && len(r.Status.Steps) > 0
	case v1alpha1.VerdictFailed, v1alpha1.VerdictError:
		return r.Version == release.Version
	default:
		return false
	}
}

func newCaseRequest(c testCase) caseRequest {
	request := caseRequest{Test: c.test, Network: c.network, NetworkFile: c.networkFile, Snapshot: c.snapshot()}
	if c.settings.hasLatency {
		request.Latency = &c.settings.latency
	}
	return request
}

func (r caseRequest) testCase() testCase {
	c := testCase{test: r.Test, network: r.Network, networkFile: r.NetworkFile}
	c.snapshots = manifest.Snapshots{r.Network.Spec.Ledger.Snapshot: r.Snapshot}
	if r.Latency != nil {
		c.settings = settings{latency: *r.Latency, hasLatency: true}
	}
	return c
}

// NewRunCase returns the hidden command with which "--vary program" runs another build.
func NewRunCase() *cobra.Command {
	return &cobra.Command{
		Use:    runCaseName,
		Short:  "Check or run one case of an experiment for another build of posnet",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			out := cmd.OutOrStdout()
			os.Stdout = os.Stderr // what a changed rule prints must not spoil the response

			var request caseRequest
			if err := json.NewDecoder(cmd.InOrStdin()).Decode(&request); err != nil || request.Test == nil || request.Network == nil {
				return fmt.Errorf("%s needs its input from posnet test --vary %s=PATH,PATH", runCaseName, programFactor)
			}

			response := request.execute(cmd.Context())
			response.Version = release.Version
			return json.NewEncoder(out).Encode(response)
		},
	}
}

func (r caseRequest) execute(ctx context.Context) caseResponse {
	c, run := r.testCase(), &testreport.Run{Test: r.Test.DeepCopy()}

	var err error
	switch {
	case r.Seed != nil:
		err = simulatorDriver{laptop: laptop{seed: *r.Seed}}.run(ctx, c, 0, run, nil)
	case r.Processes != nil:
		err = processDriver{ports: r.Processes.Ports}.runNodesIn(ctx, r.Processes.Dir, c, run, testreport.NewProgress(io.Discard, true))
	default:
		err = laptop{}.check(c)
	}

	response := caseResponse{Status: run.Test.Status}
	if err != nil {
		response.Refusal = err.Error()
	}
	return response
}
