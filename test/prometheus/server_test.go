package prometheus_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api"
	apiv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// scrapeInterval spans ten blocks. As in a cluster, the samples of different targets are then from different heights.
const scrapeInterval = "3s"

// server is a running Prometheus.
type server struct {
	api   apiv1.API
	rules []apiv1.AlertingRule
}

// startServer starts a server with the alerts of the chart, which scrapes the jobs until the end of the test.
func startServer(t *testing.T, jobs ...map[string]any) *server {
	t.Helper()

	if _, err := exec.LookPath("prometheus"); err != nil {
		suitetest.SkipMissing(t, "prometheus is not installed: on Debian, install that package, and disable its service on port 9090")
	}

	ports, err := freeport.Allocate(1)
	check(t, err)
	t.Cleanup(ports.Release)

	cmd := exec.CommandContext(t.Context(), "prometheus",
		"--config.file=config.yaml", "--storage.tsdb.path=data", "--web.listen-address="+ports.Address(0), "--log.level=warn")
	cmd.Dir = writeConfig(t, jobs)
	cmd.Stderr = t.Output()
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it

	client, err := api.NewClient(api.Config{Address: "http://" + ports.Address(0)})
	check(t, err)
	s := &server{api: apiv1.NewAPI(client)}

	await.NoError(t, "Prometheus has evaluated the rules", func() error {
		s.rules, err = s.evaluatedRules(t.Context())
		return err
	})
	return s
}

// writeConfig returns a directory with config.yaml and the rules of the PrometheusRule.
func writeConfig(t *testing.T, jobs []map[string]any) string {
	t.Helper()

	text, err := os.ReadFile("../../config/alerts/alerts.yaml")
	check(t, err)
	var rule map[string]any
	check(t, yaml.Unmarshal(text, &rule))

	dir := t.TempDir()
	for name, content := range map[string]any{
		"rules.yaml": rule["spec"],
		"config.yaml": map[string]any{
			"global":         map[string]string{"scrape_interval": scrapeInterval, "scrape_timeout": scrapeInterval, "evaluation_interval": "500ms"},
			"rule_files":     []string{"rules.yaml"},
			"scrape_configs": jobs,
		},
	} {
		text, err := yaml.Marshal(content)
		check(t, err)
		check(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	return dir
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *server) query(ctx context.Context, query string) (model.Vector, error) {
	value, _, _, err := s.api.Query(ctx, query, time.Now())
	if err != nil {
		return nil, err
	}

	vector, ok := value.(model.Vector)
	if !ok {
		return nil, fmt.Errorf("the result is a %s", value.Type())
	}
	return vector, nil
}

// evaluatedRules fails unless the last evaluation of each rule has succeeded.
func (s *server) evaluatedRules(ctx context.Context) ([]apiv1.AlertingRule, error) {
	result, err := s.api.Rules(ctx, nil)
	if err != nil {
		return nil, err
	}

	var rules []apiv1.AlertingRule
	for _, group := range result.Groups {
		for _, rule := range group.Rules {
			r := rule.(apiv1.AlertingRule)
			if r.Health != apiv1.RuleHealthGood {
				return nil, fmt.Errorf("the health of %s is %s: %s", r.Name, r.Health, r.LastError)
			}
			rules = append(rules, r)
		}
	}
	return rules, nil
}

// alerts returns the alerts that fire, or will fire after their waiting time ("for"), as "Name namespace/network".
func (s *server) alerts(ctx context.Context) ([]string, error) {
	rules, err := s.evaluatedRules(ctx)
	if err != nil {
		return nil, err
	}

	var active []string
	for _, r := range rules {
		for _, a := range r.Alerts {
			active = append(active, fmt.Sprintf("%s %s/%s", r.Name, a.Labels["namespace"], a.Labels["network"]))
		}
	}
	slices.Sort(active)
	return active, nil
}
