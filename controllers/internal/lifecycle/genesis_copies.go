package lifecycle

import (
	"cmp"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// MissingLabels returns the message about an object that exists without the labels of the network, if there is one.
type MissingLabels func(kind, name string) string

// GenesisCopies are the two objects that store the genesis. A pointer is nil if its object is missing or lacks its labels.
type GenesisCopies struct {
	Cluster   Cluster
	Secret    *corev1.Secret    // also has the authority's key
	ConfigMap *corev1.ConfigMap // the nodes mount it

	MissingLabels       MissingLabels
	HasUnlabeledGenesis bool // the Secret lacks its labels, and has a genesis
}

// GenesisCheck is the result of GenesisCopies.Check. Genesis and Authority are set only if the operator may use them.
type GenesisCheck struct {
	Genesis      *genesis.Genesis
	Authority    types.PrivateKey
	HasBlocks    bool // the chain may have a block, so its data must stay
	NeedsGenesis bool // there is no genesis, and never was
	Issues       []conditions.Issue
}

func (c *GenesisCheck) addIssue(reason, format string, args ...any) {
	c.Issues = append(c.Issues, conditions.Issue{Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// Check decides with which genesis pods may start, and whether a new one may be created. The error is a conditions.Issue.
func (c GenesisCopies) Check() (GenesisCheck, error) {
	if c.Secret == nil && c.ConfigMap == nil {
		return c.checkMissing(), nil
	}

	check, err := c.checkSecret()
	switch {
	case err != nil:
		return check, err
	case c.ConfigMap != nil:
		return c.compareConfigMap(check)
	case check.Genesis == nil:
		check.Issues[0] = c.withoutConfigMap(check.Issues[0])
	}
	return check, nil
}

// withoutConfigMap extends the issue of an unusable Secret, from which the operator would restore the missing ConfigMap.
func (c GenesisCopies) withoutConfigMap(ofSecret conditions.Issue) conditions.Issue {
	name := resources.GenesisName(c.Cluster.Network.Name)
	missing := cmp.Or(c.MissingLabels("ConfigMap", name), "ConfigMap "+name+" is missing")

	return conditions.Issue{Reason: conditions.ReasonGenesisLost, Message: ofSecret.Message + ". No pod can restart, because " + missing}
}

// checkMissing decides whether the genesis is lost, or the network is new.
func (c GenesisCopies) checkMissing() (check GenesisCheck) {
	n := c.Cluster.Network
	secretName := resources.AuthorityName(n.Name)
	configMapName := resources.GenesisName(n.Name)
	unlabeled := cmp.Or(c.MissingLabels("Secret", secretName), c.MissingLabels("ConfigMap", configMapName))
	hasExisted := c.Cluster.HasHadGenesis()

	switch {
	case unlabeled != "" && (hasExisted || c.HasUnlabeledGenesis):
		check.addIssue(conditions.ReasonGenesisLost, "%s. Otherwise delete it. Until then, no pod can restart", unlabeled)
	case hasExisted && n.Status.NetworkID != "":
		check.addIssue(conditions.ReasonGenesisLost, "Secret %s and ConfigMap %s are missing, so no pod can restart: "+
			"restore them from a backup, or start a new chain: %s", secretName, configMapName, reset.Command(n.Namespace, n.Name))
	case hasExisted:
		check.addIssue(conditions.ReasonGenesisLost, "Secret %s and ConfigMap %s are missing: restore them from a backup, "+
			"or, to start a new chain, delete the network and its volume claims. Until then, no pod can restart", secretName, configMapName)
	default:
		check.NeedsGenesis = true
	}
	return check
}

func (c GenesisCopies) checkSecret() (check GenesisCheck, err error) {
	name := resources.AuthorityName(c.Cluster.Network.Name)
	if c.Secret == nil {
		check.HasBlocks = true // only the Secret could show that there is none
		message := cmp.Or(c.MissingLabels("Secret", name), "Secret "+name+" is missing: restore it from a backup")
		check.addIssue(conditions.ReasonAuthorityLost, "%s. Until then, no stake can change", message)
		return check, nil
	}

	check.HasBlocks = AuthorityShowsBlocks(c.Cluster.Network, c.Secret)
	authority, g, err := resources.ReadAuthority(c.Secret)
	switch {
	case errors.Is(err, genesis.ErrProtocolVersion):
		return GenesisCheck{}, unsupportedProtocol(err)
	case err != nil:
		check.addIssue(conditions.ReasonAuthorityLost, "%v: restore it from a backup. Until then, no stake can change", err)
	case c.Cluster.AllRunOtherGenesis(g.Network()):
		check.addIssue(conditions.ReasonAuthorityLost, "Secret %s has the genesis %s, which the nodes do not run: "+
			"restore it from a backup of this network. Until then, no stake can change", name, g.Network())
	default:
		check.Authority = authority
		check.Genesis = g
	}
	return check, nil
}

// compareConfigMap compares the genesis of the nodes with that of the Secret, and uses it if the latter is lost. An edited
// genesis counts as lost, so that no node starts with it.
func (c GenesisCopies) compareConfigMap(check GenesisCheck) (GenesisCheck, error) {
	if check.Genesis != nil && c.ConfigMap.Data[resources.GenesisFile] == string(c.Secret.Data[resources.GenesisFile]) {
		return check, nil
	}

	g, err := resources.ReadGenesis(c.ConfigMap)
	switch {
	case errors.Is(err, genesis.ErrProtocolVersion):
		return GenesisCheck{}, unsupportedProtocol(err)
	case err != nil && check.Genesis == nil:
		check.addIssue(conditions.ReasonGenesisInvalid, "%v: restore it from a backup", err)
	case err != nil:
		check.addIssue(conditions.ReasonGenesisInvalid, "%v: delete it, and the operator restores it", err)
		check.Genesis = nil
	case check.Genesis == nil && c.Cluster.AnyRunsOtherGenesis(g.Network()):
		check.addIssue(conditions.ReasonGenesisInvalid,
			"ConfigMap %s has another genesis than the network: restore it from a backup", c.ConfigMap.Name)
	case check.Genesis == nil:
		check.Genesis = g
	case check.Genesis.Network() != g.Network():
		check.addIssue(conditions.ReasonGenesisInvalid,
			"ConfigMap %s has another genesis than the network: delete it, and the operator restores it", c.ConfigMap.Name)
		check.Genesis = nil
	}
	return check, nil
}

// unsupportedProtocol reports a network that a later release of the operator has created.
func unsupportedProtocol(err error) error {
	return conditions.Issue{
		Reason:  conditions.ReasonUnsupportedProtocol,
		Message: fmt.Sprintf("%v. Upgrade the operator: until then, it does not change the network", err),
	}
}
