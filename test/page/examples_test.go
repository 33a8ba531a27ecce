package page_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// findElement defines a function that waits for an element inside of another.
const findElement = `
	const find = (parent, selector, present = true) => new Promise((resolve) => {
		const look = () => !!parent.querySelector(selector) === present && resolve(parent.querySelector(selector));
		new MutationObserver(look).observe(parent, { childList: true, subtree: true });
		look();
	});`

// sendExamples sends each prefilled request of the API view. It returns the operations that have none.
func (p *tab) sendExamples() []string {
	p.t.Helper()

	var result struct{ Missing, Failed []string }
	p.must(findElement+`
		const result = { missing: [], failed: [] };
		await Promise.all([...document.querySelectorAll(".operation")].map(async (operation) => {
			const op = operation.querySelector("code").textContent;
			operation.open = true;
			const send = await find(operation, "form button");

			if (operation.querySelector(".no-example")) {
				result.missing.push(op);
			} else if (!send.form.checkValidity()) {
				result.failed.push(op + ": a required argument is empty");
			} else {
				send.click();
				const response = await find(operation, "pre");
				if (response.matches(".bad")) result.failed.push(op + ": " + response.textContent);
			}

			operation.open = false;
			await find(operation, "form", false);
		}));
		return result;`, &result)

	if len(result.Failed) > 0 {
		p.t.Fatalf("examples failed: %q", result.Failed)
	}

	slices.Sort(result.Missing)
	return result.Missing
}

func TestPrefilledRequestsWork(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		sample  string
		faucet  bool
		missing []string
	}{
		{"quickstart", true, []string{"delegations", "faults", "join", "leave", "mine", "staking"}},
		{"classroom", true, []string{"delegations", "faults", "leave", "mine", "staking"}},
		{"dev", true, []string{"delegations", "faults", "join", "leave", "mine", "staking"}},
		{"dev", false, []string{"delegations", "faults", "join", "leave", "mine", "staking"}},
		{"staking", true, []string{"faults", "join", "leave", "mine"}},
	} {
		t.Run(fmt.Sprintf("%s, faucet %v", test.sample, test.faucet), func(t *testing.T) {
			p := newTab(t)
			design, err := topologytest.Sample(test.sample)
			if err != nil {
				t.Fatal(err)
			}
			design.Spec.Faucet.Enabled = &test.faucet
			design.Spec.Validators = design.Spec.Validators[:1] // starts sooner

			n := inprocess.Start(t, design, 0)
			p.open("http://" + n.Nodes[0].Addresses().API + "/#/api")
			p.awaitText("Try an operation.*unsubscribe")

			// The chain is empty at first. The example of merge provides the records that others need.
			await.NoError(t, "each operation that the network supports has an example", func() error {
				if missing := p.sendExamples(); !slices.Equal(missing, test.missing) {
					return fmt.Errorf("%v have none, want %v", missing, test.missing)
				}
				return nil
			})

			p.checkProblems()
		})
	}
}
