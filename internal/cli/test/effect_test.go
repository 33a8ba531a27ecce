package test

import (
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

const overridingManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: ann, stake: 1, builder: {when: "true"}}, {name: ben, stake: 1, builder: {when: "true"}}]
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: look}
spec: {network: net, steps: [{name: look, for: 1s, until: "true"}]}
`

func TestOnlyFactorsWithoutEffectAreRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("test.yaml", []byte(overridingManifest), 0o600); err != nil {
		t.Fatal(err)
	}

	const nowhere, withProcesses, everywhere = 0, 1, 2
	const addsNode = ` | steps.look.apply=[{validators: [{name: cat, stake: 1}]}]`
	const benInEurope = " | validators.ben.region=europe"
	const onTheMoon, farApart = " | validators.ann.region=moon" + benInEurope, " | validators.ann.region=japan" + benInEurope
	effects := map[string]int{
		"builder.when=true,false":                           nowhere,
		"builder.when=false":                                everywhere,
		"builder.when=true,false" + addsNode:                everywhere,
		"builder.maxRecords=5,6 | builder.when=true,false":  nowhere,
		"builder.when=true,false | builder.maxRecords=5,6":  nowhere,
		"builder.interval=1s,2s":                            everywhere,
		"builder.interval=2s,1s,1000ms":                     nowhere,
		"validators.ann.builder.when=true,false":            everywhere,
		"validators.ann.stake=0,1":                          everywhere,
		"validators.ann.replicas=1,2":                       everywhere,
		"consensus.proposeTimeout=1s,2s":                    everywhere,
		"ledger.blockReward=1,2":                            everywhere,
		"staking.epochBlocks=10,20":                         everywhere,
		"faucet.enabled=false | faucet.maxAmount=5,6":       nowhere,
		"faucet.enabled=false,true | faucet.maxAmount=5,6":  everywhere,
		"console.enabled=false,true | console.guests=false": withProcesses,
		"api.allowedHosts=[[a.test], [b.test]]":             withProcesses,
		"api.service.type=ClusterIP,NodePort":               nowhere,
		"storage.size=1Gi,2Gi":                              withProcesses,
		"storage.size=1Gi,1024Mi":                           nowhere,
		"storage.keepBlocks=1000,2000":                      everywhere,
		"storage.storageClassName=a,b":                      nowhere,
		"image=a,b":                                         nowhere,
		"logLevel=info,debug":                               withProcesses,
		"pprof=false,true":                                  withProcesses,
		"disruption.allowQuorumLoss=false,true":             nowhere,
		"disruption.allowQuorumLoss=false,true" + addsNode:  everywhere,
		"template.labels.a=b,c":                             nowhere,
		"inheritedMetadata.labels.a=b,c":                    nowhere,
		"steps.look.for=1s,2s":                              everywhere,
		"steps.look.for=1s,1000ms":                          nowhere,
		"steps.look.apply.builder.interval=1s,2s":           everywhere,
		"steps.look.apply.builder.interval=1s,1000ms":       nowhere,

		"regions=[[{name: moon, roundTrips: {europe: 10ms}}], [{name: moon, roundTrips: {europe: 20ms}}]]" + onTheMoon: everywhere,

		"validators.ann.bandwidth=2Mbit,3Mbit":    everywhere,
		"validators.ann.bandwidth=null,3Mbit":     everywhere,
		"validators.ann.bandwidth=1Gbit,1000Mbps": nowhere,

		"validators.ann.region=japan,brazil" + benInEurope:      everywhere,
		"regions.europe.roundTrips.japan=10ms,20ms" + farApart:  everywhere,
		"regions.europe.roundTrips.brazil=10ms,20ms" + farApart: nowhere,
	}

	for factors, effect := range effects {
		for _, simulate := range []bool{false, true} {
			args := []string{"-f", "test.yaml", fmt.Sprint("--simulate=", simulate)}
			s, d := parseArgs(t, io.Discard, append(args, repeatFlag("--vary", strings.Split(factors, " | "))...)...)
			_, err := s.loadVariants(d)

			hasEffect := effect == everywhere || (effect == withProcesses && !simulate)
			isRefused := err != nil && strings.Contains(err.Error(), "equal runs")
			if (hasEffect && err != nil) || (!hasEffect && !isRefused) {
				t.Errorf("%s, simulated %v: got %v", factors, simulate, err)
			}
		}
	}

	// If a driver read a new field past the topology, an experiment with that field would be refused.
	tried := "protocolVersion hibernate paused reset" // these are no settings to compare
	for factors := range effects {
		tried += " " + factors
	}
	for field := range reflect.TypeFor[v1alpha1.PosNetworkSpec]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); !strings.Contains(" "+tried, " "+name) {
			t.Errorf("add a factor with spec.%s to this test", name)
		}
	}
}
