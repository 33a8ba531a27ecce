package prometheus_test

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
)

// selectorPattern matches a metric in a query, with its label matchers.
var selectorPattern = regexp.MustCompile(`posnet_\w+(\{[^}]*\})?`)

func TestMonitoring(t *testing.T) {
	e := newTestEnv(t)
	e.awaitCondition(v1alpha1.ConditionReady)
	nodes, operator := readServiceMonitor(t, "nodes"), readServiceMonitor(t, "operator")
	s := startServer(t, nodes.scrapeConfig(t, "nodes", e.nodeTargets(nodes)...), operator.scrapeConfig(t, "operator", e.operatorTarget()))

	t.Log("each node is scraped once, with its labels")
	for _, validator := range []string{"alice", "bob", "carol", "dave"} {
		e.awaitValue(s, fmt.Sprintf("count(posnet_ready{namespace=%q, network=%q, validator=%q})", e.namespace, networkName, validator), 1)
	}
	e.awaitValue(s, "count(posnet_ready)", 4)

	t.Log("each query of the dashboards and alerts returns data")
	for panel, query := range dashboardQueries(t, e.namespace, networkName) {
		e.awaitData(s, panel, query)
	}
	for _, r := range s.rules {
		selectors := selectorPattern.FindAllString(r.Query, -1)
		if len(selectors) == 0 {
			t.Errorf("%s reads no metric of posnet: %s", r.Name, r.Query)
		}
		for _, selector := range selectors {
			e.awaitData(s, r.Name, selector)
		}
	}

	t.Log("the panels show a healthy network and a suspended one")
	e.awaitHealthyPanels(s)
	e.awaitPanels(s, suspendedName, suspendedPanels)
	e.awaitAlerts(s)

	t.Log("panels and alerts follow the network")
	name := " " + e.namespace + "/" + networkName
	heal := e.punish()
	e.awaitPanels(s, networkName, punishedPanels)
	heal()
	e.awaitAlerts(s, "PosnetStalled"+name, "PosnetValidatorBanned"+name, "PosnetValidatorJailed"+name) // a ban needs a repair

	e.stopValidator("alice")
	e.stopValidator("bob")
	e.awaitCondition(v1alpha1.ConditionQuorumLost)
	e.awaitAlerts(s, "PosnetQuorumLost"+name, "PosnetStalled"+name, "PosnetValidatorBanned"+name)
	e.awaitPanels(s, networkName, haltedPanels)
	e.stopOperator()
	e.awaitAlerts(s, "PosnetOperatorDown /")
}

// awaitValue waits until a query returns a single value.
func (e *testEnv) awaitValue(s *server, query string, want float64) {
	e.Helper()
	await.NoError(e, query, func() error {
		got, err := s.query(e.Context(), query)
		if err == nil && (len(got) != 1 || float64(got[0].Value) != want) {
			err = fmt.Errorf("got %v, want %v", got, want)
		}
		return err
	})
}

// awaitData waits until a query returns at least one number.
func (e *testEnv) awaitData(s *server, user, query string) {
	e.Helper()
	await.NoError(e, user+": "+query, func() error {
		got, err := s.query(e.Context(), query)
		if err != nil {
			return err
		}
		for _, sample := range got {
			if !math.IsNaN(float64(sample.Value)) {
				return nil
			}
		}
		return errors.New("no data")
	})
}

// awaitAlerts waits until exactly these alerts fire.
func (e *testEnv) awaitAlerts(s *server, want ...string) {
	e.Helper()
	await.NoError(e, "the alerts are "+strings.Join(want, ", "), func() error {
		got, err := s.alerts(e.Context())
		if err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("they are %q", got)
		}
		return err
	})
}
