package cluster

import (
	"encoding/json"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
)

const (
	allActions = "rights snapshot services dry name create poll logs delete remains"
	changes    = "create delete"
)

func TestExperimentRequests(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.files += "---\n{apiVersion: v1, kind: Service, metadata: {name: front}}\n"
		m.run("--vary image=node:old,node:new", 0, `"Service" "front"`, "the network is starting", "waiting for the deletion")

		m.expectRequests(allActions, "0s rights, 0s services, 0s dry run, 0s services, 0s dry run, "+
			"0s name 1, 0s create test 1, 0s create network 1, 0s poll 1, 10s delete 1, 10s remains 1, "+
			"17s name 2, 17s create test 2, 17s create network 2, 17s poll 2, 27s delete 2, 27s remains 2")
		m.expectElapsed(34 * time.Second)

		for i, image := range []string{"node:old", "node:new"} {
			if r := m.runs[i]; r.network.Spec.Image != image || r.test.Spec.Network != r.name {
				t.Errorf("run %s has the image %s, and tests %s", r.name, r.network.Spec.Image, r.test.Spec.Network)
			}
		}
	})
}

func TestTemporaryObjectsHaveOnlyTheirOwnMetadata(t *testing.T) {
	for name, prefix := range map[string]string{
		"study": "study", "a-name-of-24-characters0": "a-name-of-24", "thirteen-char-and-more": "thirteen-char",
	} {
		withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
			m.files = strings.ReplaceAll(study, "study", name)
			m.run("--runs 2", 0)

			r := m.runs[0]
			if !regexp.MustCompile("^"+prefix+"-[a-z2-7]{10}$").MatchString(r.name) || r.name == m.runs[1].name {
				t.Errorf("the copies of %s are %s and %s", name, r.name, m.runs[1].name)
			}

			ofTest := metav1.ObjectMeta{Name: r.name, Labels: map[string]string{v1alpha1.LabelExperiment: r.name}}
			ofNetwork := ofTest
			ofTest.UID = r.test.UID
			ofNetwork.OwnerReferences = []metav1.OwnerReference{
				{APIVersion: "posnet.dev/v1alpha1", Kind: "PosTest", Name: r.name, UID: r.test.UID},
			}
			if !reflect.DeepEqual(r.test.ObjectMeta, ofTest) || !reflect.DeepEqual(r.network.ObjectMeta, ofNetwork) {
				t.Errorf("the test has %+v, and the network %+v", r.test.ObjectMeta, r.network.ObjectMeta)
			}
		})
	}
}

func TestParallelRuns(t *testing.T) {
	for flags, want := range map[string]struct{ atOnce, rounds int }{
		"": {1, 7}, "--parallel 3": {3, 3}, "--parallel 16": {7, 1},
	} {
		withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
			if rows := m.rows("--runs 7 "+flags, 0); len(rows) != 7 || m.mostAtOnce != want.atOnce {
				t.Errorf("%q: %d rows, and %d networks at once, want %d", flags, len(rows), m.mostAtOnce, want.atOnce)
			}
			m.expectElapsed(time.Duration(want.rounds) * (runTime + claimTime))
			m.expectAllDeleted()
		})
	}
}

func TestSlotAwaitsPodsThatOutlastTheirClaims(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.claimTime = 0
		m.run("--runs 2", 0)
		m.expectRequests("name", "0s name 1, 13s name 2")
	})
}

func TestClaimThatStaysEndsTheExperiment(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.claimTime = forever
		if rows := m.rows("--runs 2", usage.ExitUnknown, "persistentvolumeclaim/data-study-"); len(rows) != 1 || len(m.runs) != 1 {
			t.Errorf("%d runs have %d rows", len(m.runs), len(rows))
		}
		m.expectElapsed(runTime + cleanupTimeout)
	})
}

func TestRunWaitsForAQuota(t *testing.T) {
	for refused, want := range map[string]string{
		"create test": "0s create test 1, 0s delete 1, 5s create test 1, 5s create network 1, 15s delete 1",
		"create network": "0s create test 1, 0s create network 1, 0s delete 1, " +
			"5s create test 1, 5s create network 1, 15s delete 1",
		"dry run": "0s create test 1, 0s create network 1, 10s delete 1",
	} {
		withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
			m.refuseUntil(time.Second, refused, overQuota)
			out := m.run("--runs 1", 0)

			m.expectRequests(changes, want)
			if isShown := strings.Contains(out, overQuota); isShown != (refused != "dry run") {
				t.Errorf("%s is refused, and the output is\n%s", refused, out)
			}
			if r := m.runs[0]; r.network.OwnerReferences[0].UID != r.test.UID {
				t.Error("a deleted test owns the network")
			}
		})
	}
}

func TestConflictOnAQuotaIsRetried(t *testing.T) {
	for refused, want := range map[string]string{
		"dry run":        "2s create test 1, 2s create network 1, 12s delete 1",
		"create test":    "0s create test 1, 2s create network 1, 12s delete 1",
		"create network": "0s create test 1, 0s create network 1, 12s delete 1",
	} {
		withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
			m.refuseUntil(2*time.Second, refused, contendedQuota)
			m.run("--runs 1", 0)
			m.expectRequests(changes, want)
		})
	}
}

func TestLastingConflictEndsTheExperiment(t *testing.T) {
	for message, want := range map[string]time.Duration{
		contendedQuota: (maxQuotaConflicts - 1) * quotaConflictDelay,
		strings.Replace(contendedQuota, "resourcequotas", networkResource, 1): 0,
	} {
		withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
			m.refuseUntil(forever, "create network", message)
			m.run("--runs 2", usage.ExitUnknown, message)

			m.expectElapsed(want)
			m.expectAllDeleted()
		})
	}
}

func TestWaitForAQuotaEnds(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.refuseUntil(forever, "create network", overQuota)
		m.run("--runs 2", usage.ExitUnknown, overQuota)

		m.expectElapsed(quotaTimeout + quotaRetryDelay)
		m.expectRequests("name logs", "0s name 1")
		m.expectAllDeleted()
	})
}

func TestInterruptedExperiment(t *testing.T) {
	for request, want := range map[string]struct{ runs, rows int }{
		"rights":           {0, 0},
		"dry run":          {0, 0},
		"create test 1":    {1, 0},
		"delete 1":         {1, 1},
		"remains 1":        {1, 1},
		"name 2":           {2, 1},
		"create test 2":    {2, 1},
		"create network 2": {2, 1},
		"poll 2":           {2, 1},
		"logs 2":           {2, 2},
	} {
		t.Run(request, func(t *testing.T) {
			withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
				m.verdicts = map[int]v1alpha1.Verdict{2: v1alpha1.VerdictFailed}
				m.interruptAt(request)

				rows := m.rows("--runs 3 --csv rows.csv", usage.ExitUnknown)
				csv, _ := os.ReadFile("rows.csv") // it need not exist without rows
				if len(m.runs) != want.runs || len(rows) != want.rows || strings.Count(string(csv), "measure") != want.rows {
					t.Errorf("%d runs have %d rows, want %+v; the CSV is\n%s", len(m.runs), len(rows), want, csv)
				}
				m.expectAllDeleted()
			})
		})
	}
}

func TestInterruptedWaitForAQuota(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.refuseUntil(forever, "create network", overQuota)
		time.AfterFunc(12*time.Second, func() { m.interrupt() })
		m.run("--runs 2", usage.ExitUnknown)

		m.expectElapsed(12 * time.Second)
		m.expectAllDeleted()
	})
}

func TestTimeoutEndsAllRuns(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		if rows := m.rows("--runs 6 --parallel 2 --timeout 20s", usage.ExitUnknown, "--timeout"); len(rows) != 2 || len(m.runs) != 4 {
			t.Errorf("%d runs have %d rows", len(m.runs), len(rows))
		}
		m.expectElapsed(20 * time.Second)
		m.expectAllDeleted()
	})
}

func TestTimeoutOfOneRun(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.runTime = time.Hour
		m.run("--runs 2", usage.ExitUnknown, "--timeout")
		m.expectRequests("name logs delete", "0s name 1, 25m10s logs 1, 25m10s delete 1")
	})

	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.runTime = 26 * time.Minute
		m.run("--runs 1 --timeout 27m", 0)
	})
}

func TestFailedRunKeepsItsLogs(t *testing.T) {
	codes := map[v1alpha1.Verdict]int{v1alpha1.VerdictFailed: usage.ExitFailed, v1alpha1.VerdictError: usage.ExitUnknown}

	for verdict, code := range codes {
		withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
			m.verdicts = map[int]v1alpha1.Verdict{1: verdict}
			rows := m.rows("--runs 2 -n lab", code)
			m.expectRequests("logs delete", "10s logs 1, 10s delete 1, 27s delete 2")

			logs, err := os.ReadFile(rows[0].Logs)
			if !strings.Contains(string(logs), "the last words of "+m.runs[0].name) {
				t.Errorf("the logs are %q: %v", logs, err)
			}
			if want := "kubectl posnet test -f study.yaml " + printedFlags("lab") + " --runs 1"; rows[0].Replay != want {
				t.Errorf("the replay is %q, want %q", rows[0].Replay, want)
			}
			if rows[1].RunVerdict != v1alpha1.VerdictPassed || rows[1].Logs != "" {
				t.Errorf("the second row is %+v", rows[1])
			}
		})
	}
}

func TestUnreadableLogsDoNotKeepARun(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.verdicts = map[int]v1alpha1.Verdict{1: v1alpha1.VerdictFailed}
		m.refuseUntil(forever, "logs", forbidden)

		if logs, err := os.ReadFile(m.rows("--runs 1", usage.ExitFailed)[0].Logs); !strings.Contains(string(logs), forbidden) {
			t.Errorf("the logs are %q: %v", logs, err)
		}
		m.expectAllDeleted()
	})
}

func TestTakenNameIsLeftAlone(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.isNameTaken = true
		m.run("--runs 2", usage.ExitUnknown, "is taken")
		m.expectRequests(allActions, "0s rights, 0s services, 0s dry run, 0s name 1")
	})
}

func TestRefusedRequestEndsTheExperiment(t *testing.T) {
	for request, want := range map[string]string{
		"rights":           "",
		"services":         "",
		"dry run":          "",
		"name 1":           "",
		"create test 1":    "0s create test 1, 0s delete 1",
		"create network 1": "0s create test 1, 0s create network 1, 0s delete 1",
		"poll 1":           "0s create test 1, 0s create network 1, 10s delete 1",
		"remains 1":        "0s create test 1, 0s create network 1, 10s delete 1",
	} {
		withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
			m.refuseUntil(forever, request, forbidden)
			m.run("--runs 2", usage.ExitUnknown, forbidden)
			m.expectRequests(changes, want)
		})
	}
}

func TestMissingRightPreventsAllRuns(t *testing.T) {
	for _, right := range []string{"get " + testResource, "delete " + testResource, "list " + networkResource, "delete " + networkResource} {
		withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
			m.missingRight = right
			m.run("--runs 1", usage.ExitUnknown, "may not "+right)
			m.expectRequests(allActions, "0s rights")
		})
	}
}

func TestFailingDeletion(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.refuseUntil(forever, "delete", forbidden)
		if rows := m.rows("--runs 2", usage.ExitUnknown, "cannot delete test study-", forbidden); len(rows) != 1 || len(m.runs) != 1 {
			t.Errorf("%d runs have %d rows", len(m.runs), len(rows))
		}
	})
}

// A terminal sends Ctrl-C to kubectl, too.
func TestDeletionIsRepeated(t *testing.T) {
	withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
		m.refuseUntil(runTime+time.Second, "delete", "signal: interrupt")
		m.interruptAt("delete")

		m.run("--runs 2", usage.ExitUnknown)
		m.expectAllDeleted()
	})
}

func TestNamespaceOfAnExperiment(t *testing.T) {
	const refused = "refused"

	for _, tt := range []struct{ flag, network, test, want, inReplay string }{
		{want: firstNamespace, inReplay: firstNamespace},
		{network: firstNamespace, want: firstNamespace, inReplay: firstNamespace},
		{flag: "flag", want: "flag", inReplay: "flag"},
		{network: "net", want: "net"},
		{test: "test", want: "test"},
		{flag: "same", network: "same", test: "same", want: "same", inReplay: "same"},
		{flag: "flag", network: "net", want: refused},
		{flag: "flag", test: "test", want: refused},
		{network: "net", test: "test", want: refused},
	} {
		withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
			in := func(namespace, object string) string {
				if namespace == "" {
					return object
				}
				return strings.Replace(object, "metadata: {", "metadata: {namespace: "+namespace+", ", 1)
			}
			m.files = in(tt.network, studyNetwork) + "---\n" + in(tt.test, studyTest)

			m.verdicts = map[int]v1alpha1.Verdict{1: v1alpha1.VerdictFailed}

			code, want := usage.ExitFailed, []string{tt.want}
			if tt.want == refused {
				code, want = usage.ExitUnknown, nil
			}
			out := m.run("--runs 1 --namespace="+tt.flag, code)
			if !slices.Equal(m.namespaces, want) {
				t.Errorf("%+v: the requests went to %q", tt, m.namespaces)
			}
			if replay := "test -f study.yaml " + printedFlags(tt.inReplay) + " --runs 1"; tt.want != refused && !strings.Contains(out, replay) {
				t.Errorf("%+v: want %s in\n%s", tt, replay, out)
			}
		})
	}
}

func TestExperimentRequiresItsSnapshot(t *testing.T) {
	const missing = "missing"
	content := &genesis.Snapshot{Name: "earlier", Height: 5}
	saved, other := string(content.Encode()), string((&genesis.Snapshot{Name: "earlier", Height: 6}).Encode())

	for name, tt := range map[string]struct{ inFiles, inCluster, refusal string }{
		"only in the cluster": {inCluster: saved},
		"in both":             {inFiles: saved, inCluster: saved},
		"nowhere":             {inCluster: missing, refusal: "apply it first"},
		"only in the files":   {inFiles: saved, inCluster: missing, refusal: "apply it first"},
		"another one":         {inFiles: saved, inCluster: other, refusal: "differs"},
		"not yet written":     {inFiles: saved, refusal: "differs"},
	} {
		t.Run(name, func(t *testing.T) {
			withExperimentCluster(t, func(_ *testing.T, m *experimentCluster) {
				m.files = strings.Replace(study, "spec: {validators", "spec: {ledger: {snapshot: saved}, validators", 1)
				if tt.inFiles != "" {
					m.files += "---\n" + string(manifest.EncodeSnapshot("saved", content))
				}
				if m.snapshot = tt.inCluster; tt.inCluster == missing {
					m.refuseUntil(forever, "snapshot", "Error from server (NotFound)")
				}

				if tt.refusal == "" {
					m.run("--runs 1", 0)
					return
				}
				m.run("--runs 1", usage.ExitUnknown, tt.refusal)
				m.expectRequests(changes, "")
			})
		})
	}
}

func TestOldOperatorEndsTheExperiment(t *testing.T) {
	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.hasOldOperator = true
		m.run("--runs 2", usage.ExitUnknown, "upgrade")

		m.expectAllDeleted()
		if len(m.runs) != 1 {
			t.Errorf("%d runs have begun", len(m.runs))
		}
	})
}

func TestPlacementRulesSelectTheTemporaryNetwork(t *testing.T) {
	const template = `template: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule,
  labelSelector: {matchLabels: {posnet.dev/network: study, team: study},
    matchExpressions: [{key: app.kubernetes.io/instance, operator: In, values: [other, study]}]}}]}`

	withExperimentCluster(t, func(t *testing.T, m *experimentCluster) {
		m.files = strings.NewReplacer(
			"spec: {validators: [{name: ann, stake: 1}]", "spec: {"+template+", validators: [{name: ann, stake: 9007199254740991}]",
			"for: 10s", "for: 10s, apply: {"+template+"}",
		).Replace(study)
		m.run("--runs 1", 0)

		r := m.runs[0]
		var edit v1alpha1.PosNetworkSpec
		if err := json.Unmarshal(r.test.Spec.Steps[0].Apply.Raw, &edit); err != nil {
			t.Fatal(err)
		}

		want := "app.kubernetes.io/instance in (other," + r.name + "),posnet.dev/network=" + r.name + ",team=study"
		for _, spec := range []v1alpha1.PosNetworkSpec{r.network.Spec, edit} {
			if got := metav1.FormatLabelSelector(spec.Template.TopologySpreadConstraints[0].LabelSelector); got != want {
				t.Errorf("the pods are spread by %s, want %s", got, want)
			}
		}
		if stake := r.network.Spec.Validators[0].Stake; stake != 1<<53-1 {
			t.Errorf("the stake has become %d", stake)
		}
	})
}
