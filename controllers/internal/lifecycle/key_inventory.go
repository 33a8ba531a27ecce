package lifecycle

import (
	"fmt"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

// KeyInventory is what the operator has found of the genesis and the keys of a network.
type KeyInventory struct {
	Network       string
	InUse         map[string]topology.Keys // by validator, including lost keys
	Stored        map[string]config.Keys   // by validator
	Issues        []conditions.Issue
	MissingLabels MissingLabels
}

// CannotRestart returns converge.Validator.CannotRestart. A running pod may have the last copy of its keys or of the
// genesis, so the operator must not stop it.
func (k KeyInventory) CannotRestart(validator string) string {
	for _, issue := range k.Issues {
		if issue.Reason == conditions.ReasonGenesisLost || issue.Reason == conditions.ReasonGenesisInvalid {
			return issue.Message
		}
	}

	_, isInUse := k.InUse[validator]
	_, isStored := k.Stored[validator]
	if isStored || !isInUse {
		return ""
	}

	secret := resources.KeysName(k.Network, validator)
	if message := k.MissingLabels("Secret", secret); message != "" {
		return message
	}
	return fmt.Sprintf("Secret %s is missing or has other keys. Restore it from a backup, or remove the validator "+
		"from the manifest while the chain runs", secret)
}
