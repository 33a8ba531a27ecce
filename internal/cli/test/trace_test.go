package test

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
)

// shortSimulation returns the options of a simulation that takes a few milliseconds.
func shortSimulation(t *testing.T) simnet.Options {
	t.Helper()

	network, err := manifest.Load("../../../config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}

	steps := []v1alpha1.TestStep{{Name: "wait", For: metav1.Duration{Duration: time.Second}}}
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: network.Name, Steps: steps}}
	return simnet.Options{Network: network, Test: test, Seed: 1}
}

func TestTraceIsWrittenToItsEnd(t *testing.T) {
	var got, want bytes.Buffer
	unbuffered := shortSimulation(t)
	unbuffered.Trace = &want

	if err := errors.Join(simnet.Run(t.Context(), unbuffered), runTraced(t.Context(), shortSimulation(t), &got)); err != nil {
		t.Fatal(err)
	}
	if want.Len() == 0 || !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Errorf("the trace of %d bytes differs from the unbuffered one of %d bytes", got.Len(), want.Len())
	}
}

func TestFailedWriteOfTraceIsReported(t *testing.T) {
	reader, writer := io.Pipe()
	errFull := errors.New("no space left")
	reader.CloseWithError(errFull)

	if err := runTraced(t.Context(), shortSimulation(t), writer); !errors.Is(err, errFull) {
		t.Errorf("got error %v, want %v", err, errFull)
	}
}
