// Package edittest lists the edits that a running network allows, and the chains on which they must complete. The
// simulator runs all combinations. Processes and the operator run a sample.
package edittest

import (
	"fmt"
	"slices"
	"strings"
)

// Edit changes one field. Tests apply it, and then revert it.
type Edit struct {
	// Field is a path below spec. It also stands for the fields below it. A field of validators is that of dave.
	Field string
	// From and To are values in YAML.
	From, To string
}

// Initial is the value that a field has in the manifest of a Chain.
const Initial = "initial"

// All returns the edits. Each number changes by a small step, and by a hundredfold one if its limits allow that.
func All() []Edit {
	return slices.Concat(validatorEdits, nodeEdits, regionEdits, controlEdits, clusterEdits)
}

// validatorEdits change the chain.
var validatorEdits = []Edit{
	{"validators.name", Initial, "erin"},
	{"validators.stake", Initial, "25"},
	{"validators.stake", Initial, "2000"},
	{"validators.stake", Initial, "0"},
	{"validators.replicas", Initial, "2"},
	{"validators.commissionPercent", "1", "2"},
	{"validators.commissionPercent", "1", "100"},
}

// nodeEdits restart nodes.
var nodeEdits = []Edit{
	{"consensus.minBlockInterval", Initial, "1s"},
	{"consensus.minBlockInterval", Initial, "5s"},
	{"consensus.minBlockInterval", Initial, "50s"},
	{"consensus.minBlockInterval", "36s", "1h"},
	{"consensus.proposeTimeout", Initial, "4s"},
	{"consensus.proposeTimeout", Initial, "30ms"},
	{"consensus.proposeTimeout", Initial, "5m"},

	{"builder.when", Initial, `"height > 0"`},
	{"builder.when", Initial, `"false"`},
	{"builder.when", Initial, "manual"},
	{"builder.when", `"idle >= duration('1s')"`, `"idle >= duration('100s')"`},
	{"builder.interval", Initial, "4s"},
	{"builder.interval", Initial, "5m"},
	{"builder.maxRecords", "1", "2"},
	{"builder.maxRecords", "1", "100"},
	{"builder.maxBytes", "256", "300"},
	{"builder.maxBytes", "256", "25600"},

	{"validators.builder.when", Initial, `"height > 0"`},
	{"validators.builder.when", Initial, `"false"`},
	{"validators.builder.interval", Initial, "4s"},
	{"validators.builder.interval", Initial, "5m"},
	{"validators.builder.maxRecords", "1", "2"},
	{"validators.builder.maxRecords", "1", "100"},
	{"validators.builder.maxBytes", "256", "300"},
	{"validators.builder.maxBytes", "256", "25600"},
	{"validators.storage.archive", Initial, "true"},
	{"validators.logLevel", Initial, "debug"},

	{"storage.keepBlocks", "1000", "1100"},
	{"storage.keepBlocks", "1000", "100000"},
	{"storage.keepBlocks", "1000", "0"},
	{"api.allowedHosts", Initial, "[app.example]"},
	{"console.enabled", Initial, "true"},
	{"console.guestsClosed", Initial, "true"},
	{"logLevel", Initial, "debug"},
	{"pprof", Initial, "true"},
	{"validators.bandwidth", "20Mbit", "21Mbit"},
	{"validators.bandwidth", "1Gbit", "1Mbit"},
}

// regionEdits change the delays of messages. Their networks have the placement.
var regionEdits = []Edit{
	{"validators.region", Initial, "japan"},
	{"regions", Initial, "[{name: europe, roundTrips: {us-east: 100ms}}]"},
	{"regions", Initial, "[{name: europe, roundTrips: {us-east: 1s, europe: 1s}}]"},
}

// placement gives all validators a region, because one alone cannot get one.
const placement = `validators: [
  {name: alice, region: europe}, {name: bob, region: us-east}, {name: carol, region: europe}, {name: dave, region: us-east}]`

// controlEdits change what the control loop may do.
var controlEdits = []Edit{
	{"hibernate", Initial, "true"},
	{"paused", Initial, "true"},
	{"disruption.allowQuorumLoss", Initial, "false"},
	{"disruption.allowDestructiveTests", Initial, "true"},
	{"disruption.replaceOnDrain", "false", "true"},
	{"disruption.podDisruptionBudgets", "true", "false"},
	{"disruption.minReadySeconds", "1", "2"},
	{"disruption.minReadySeconds", "1", "100"},
}

// clusterEdits change only the objects of a cluster.
var clusterEdits = []Edit{
	{"image", Initial, "posnet.example/node"},
	{"template", Initial, "{labels: {team: a}}"},
	{"inheritedMetadata", Initial, "{labels: {team: a}}"},
	{"reset", Initial, "{networkId: abababababababababababababababababababababababababababababababab}"}, // of another chain
	{"storage.size", "1Gi", "2Gi"},
	{"storage.size", "1Gi", "100Gi"},
	{"storage.storageClassName", Initial, "fast"},
	{"storage.whenDeleted", "Retain", "Delete"},
	{"api.forwardTo", Initial, "beta"},
	{"api.networkPolicyPeers", Initial, "[{podSelector: {}}]"},
	{"api.service", Initial, "{type: NodePort}"},

	{"validators.image", Initial, "posnet.example/node"},
	{"validators.template", Initial, "{labels: {team: a}}"},
	{"validators.storage.size", "1Gi", "2Gi"},
	{"validators.storage.size", "1Gi", "100Gi"},
}

// String returns a name for a subtest.
func (e Edit) String() string {
	return e.Field + "=" + strings.NewReplacer(`"`, "", "/", "-").Replace(e.To)
}

// settings returns a part of a spec, in YAML, in which the field has a value.
func (e Edit) settings(value string) string {
	if e.Field == "validators.name" { // a new name adds a validator
		return fmt.Sprintf("validators: [{name: %s, stake: 20}]", value)
	}

	path, isOfValidator := strings.CutPrefix(e.Field, "validators.")
	text := strings.ReplaceAll(path, ".", ": {") + ": " + value + strings.Repeat("}", strings.Count(path, "."))
	if isOfValidator {
		return "validators: [{name: dave, " + text + "}]"
	}

	return text
}
