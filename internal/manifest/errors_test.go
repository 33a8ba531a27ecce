package manifest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const manifestHeader = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: alpha}\nspec:\n"

type invalidManifest struct {
	text string
	want string // the error, or its beginning before "*"; "m.yaml" is the name of the file
}

func invalidManifests() map[string]invalidManifest {
	const alice = "  validators: [{name: alice, stake: 1}]\n"
	const stake = "must be an integer from 0 to 9007199254740991"
	const hint = `: a PosNetwork begins with "apiVersion: posnet.dev/v1alpha1"`
	const quotes = " is invalid: must be a string: write it in quotes"
	const key = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
	const open = "bc70b89d-4521-454c-bebc-6c2456074bf2"
	rule := func(path string, i int) string { return schemaAt(path).Rules[i].Message }
	name := func(name string) string {
		return strings.Replace(manifestHeader, "{name: alpha", "{name: "+name, 1) + alice
	}
	_, nameRule, _ := strings.Cut(loadSchema().Rules[0].Message, ": ")
	return map[string]invalidManifest{
		"empty":        {"", "m.yaml: the file has 0 objects, and must have one" + hint},
		"comment only": {"# nothing\n---\n", "m.yaml: the file has 0 objects, and must have one" + hint},
		"text":         {"hello", "m.yaml:1: expected an object with apiVersion and kind"},
		"list":         {"[1, 2]", "m.yaml:1: expected an object with apiVersion and kind"},
		"syntax error": {
			manifestHeader + alice + "  builder: {when: [\n",
			"m.yaml:6: invalid YAML: did not find expected node content: *",
		},
		"binary":               {"\x00\x01\x02", "m.yaml:1: invalid YAML: control characters are not allowed: *"},
		"Latin-1 in a name":    {name("caf\xe9"), "m.yaml:3: metadata.name: " + nameRule},
		"digits as name":       {manifestHeader + "  validators: [{name: 007, stake: 1}]", "m.yaml:5: spec.validators[0].name: 007" + quotes},
		"boolean as name":      {name("no"), "m.yaml:3: metadata.name: no" + quotes},
		"mistyped group":       {"apiVersion: postnet.dev/v1alpha1\nkind: postest", "m.yaml:1: apiVersion: *"},
		"duplicate key":        {manifestHeader + alice + alice, `m.yaml:6: the key "validators" is already set in line 5: remove one`},
		"too deep":             {strings.Repeat("[", 20_000), "m.yaml:1: invalid YAML: exceeded max depth *"},
		"alias bomb":           {aliasBomb(), "m.yaml:10: the file has more than 200000 keys and values when its aliases are expanded"},
		"repeated alias":       {"x: [&a " + strings.Repeat("x", 20_000) + strings.Repeat(", *a", 5000) + "]\n", "m.yaml:1: the file is larger than 4 MiB when its aliases are expanded"},
		"recursive alias":      {"x: &a [*a]\n", "m.yaml:1: the file is nested more than 100 levels deep when its aliases are expanded"},
		"10 MB":                {strings.Repeat("# 10 MB\n", 10<<20/8), "m.yaml: the file is larger than 4 MiB without its snapshots: split it"},
		"two documents":        {manifestHeader + alice + "---\n" + manifestHeader + alice, "m.yaml: the file has 2 objects, and must have one" + hint},
		"no kind":              {"apiVersion: posnet.dev/v1alpha1", "m.yaml:1: kind: is required: must be PosNetwork or PosTest or PosSnapshot"},
		"other kind":           {"apiVersion: posnet.dev/v1alpha1\nkind: Pod", `m.yaml:2: kind: "Pod" is not supported: must be PosNetwork or PosTest or PosSnapshot`},
		"no version":           {"kind: PosNetwork", "m.yaml:1: apiVersion: is required: must be posnet.dev/v1alpha1"},
		"other version":        {"kind: PosNetwork\napiVersion: posnet.dev/v1", `m.yaml:2: apiVersion: "posnet.dev/v1" is not supported: must be posnet.dev/v1alpha1`},
		"no metadata":          {strings.Replace(manifestHeader, "metadata: {name: alpha}\n", "", 1) + alice, "m.yaml:1: metadata.name: is required: must be a string"},
		"invalid name":         {name("Alpha_1"), "m.yaml:3: metadata.name: " + nameRule},
		"path as name":         {name("../../etc"), "m.yaml:3: metadata.name: " + nameRule},
		"long name":            {name(strings.Repeat("a", 25)), "m.yaml:3: metadata.name: " + nameRule},
		"number as name":       {name("7"), "m.yaml:3: metadata.name: 7" + quotes},
		"list as metadata":     {strings.Replace(manifestHeader, "{name: alpha}", "[]", 1) + alice, "m.yaml:3: metadata: a list of 0 items is invalid: must be an object"},
		"unknown metadata":     {name("alpha, labls: {a: b}"), "m.yaml:3: metadata.labls: unknown field: known fields are annotations, *"},
		"invalid label":        {name("alpha, labels: {a: b c}"), `m.yaml:3: metadata.labels.a: "b c" is invalid: must be a string that matches ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$`},
		"invalid label key":    {name("alpha, labels: {a b: c}"), "m.yaml:3: metadata.labels: a key has at most 63 *"},
		"invalid annotation":   {name("alpha, annotations: {/x: c}"), "m.yaml:3: metadata.annotations: a key has at most 63 *"},
		"invalid namespace":    {name("alpha, namespace: A"), `m.yaml:3: metadata.namespace: "A" is invalid: must be a string that matches *`},
		"no spec":              {strings.Replace(manifestHeader, "spec:\n", "", 1), "m.yaml:1: spec: is required: must be an object"},
		"no validators":        {manifestHeader + "  paused: true\n", "m.yaml:4: spec.validators: is required: must be a list of 1 to 100 items"},
		"empty list":           {manifestHeader + "  validators: []\n", "m.yaml:5: spec.validators: a list of 0 items is invalid: must be a list of 1 to 100 items"},
		"string as list":       {manifestHeader + "  validators: alice\n", "m.yaml:5: spec.validators: \"alice\" is invalid: must be a list of 1 to 100 items"},
		"null stake":           {manifestHeader + "  validators: [{name: alice, stake: }]\n", "m.yaml:5: spec.validators[0].stake: is required: " + stake},
		"stake 0":              {manifestHeader + "  validators: [{name: alice, stake: 0}]\n", "m.yaml:5: spec.validators: " + rule("spec.validators", 3)},
		"full nodes only":      {manifestHeader + "  validators: [{name: a, stake: 0, replicas: 3}, {name: b, stake: 0}]\n", "m.yaml:5: spec.validators: all nodes are full nodes, *"},
		"negative stake":       {manifestHeader + "  validators: [{name: alice, stake: -5}]\n", "m.yaml:5: spec.validators[0].stake: -5 is invalid: " + stake},
		"fraction as stake":    {manifestHeader + "  validators: [{name: alice, stake: 1.5}]\n", "m.yaml:5: spec.validators[0].stake: 1.5 is invalid: " + stake},
		"stake 2^53":           {manifestHeader + "  validators: [{name: alice, stake: 9007199254740992}]\n", "m.yaml:5: spec.validators[0].stake: 9007199254740992 is invalid: " + stake},
		"huge stake":           {manifestHeader + "  validators: [{name: alice, stake: 1e30}]\n", "m.yaml:5: spec.validators[0].stake: 1e+30 is invalid: " + stake},
		"string as stake":      {manifestHeader + "  validators: [{name: alice, stake: lots}]\n", "m.yaml:5: spec.validators[0].stake: \"lots\" is invalid: " + stake},
		"infinite stake":       {manifestHeader + "  validators: [{name: alice, stake: .inf}]\n", "m.yaml:5: .inf is not a finite number: *"},
		"duplicate validators": {manifestHeader + "  validators:\n  - {name: alice, stake: 1}\n  - {name: alice, stake: 2}\n", `m.yaml:7: spec.validators[1].name: "alice" is a duplicate`},
		"name of a replica":    {manifestHeader + "  validators:\n  - {name: small, stake: 1, replicas: 3}\n  - {name: small-2, stake: 2}\n", "m.yaml:5: spec.validators: the name small-2 is *"},
		"101 validators":       {manifestHeader + "  validators:\n" + validatorLines(101), "m.yaml:5: spec.validators: a list of 101 items is invalid: must be a list of 1 to 100 items"},
		"101 with replicas":    {manifestHeader + "  validators: [{name: alice, stake: 1}, {name: small, stake: 1, replicas: 100}]\n", "m.yaml:5: spec.validators: " + rule("spec.validators", 0)},
		"10,000 with replicas": {manifestHeader + "  validators:\n" + strings.ReplaceAll(validatorLines(100), "stake: 1", "stake: 9007199254740991, replicas: 100"), "m.yaml:5: spec.validators: " + rule("spec.validators", 0)},
		"replicas 0":           {manifestHeader + "  validators: [{name: small, stake: 1, replicas: 0}]\n", "m.yaml:5: spec.validators[0].replicas: 0 is invalid: must be an integer from 1 to 100"},
		"total stake":          {manifestHeader + "  validators: [{name: alice, stake: 9007199254740991}, {name: bob, stake: 1}]\n", "m.yaml:5: spec.validators: " + rule("spec.validators", 1)},
		"stake of replicas":    {manifestHeader + "  validators: [{name: small, stake: 90071992547410, replicas: 100}]\n", "m.yaml:5: spec.validators: " + rule("spec.validators", 1)},
		"validator's name":     {manifestHeader + "  validators: [{name: Alice, stake: 1}]\n", `m.yaml:5: spec.validators[0].name: "Alice" is invalid: ` + rule("spec.validators.items.name", 0)},
		"long validator name":  {manifestHeader + "  validators: [{name: " + strings.Repeat("a", 25) + ", stake: 1}]\n", "m.yaml:5: spec.validators[0].name: \"" + strings.Repeat("a", 25) + "\" is invalid: must be a string of 1 to 24 characters"},
		"misspelled field":     {manifestHeader + alice + "  bilder: {when: 'true'}\n", "m.yaml:6: spec.bilder: unknown field: known fields are api, builder, *"},
		"upper case":           {manifestHeader + "  validators: [{name: alice, Stake: 1, stake: 1}]\n", "m.yaml:5: spec.validators[0].Stake: unknown field: known fields are bandwidth, builder, commissionPercent, image, logLevel, name, region, replicas, stake, storage, template"},
		"unknown field":        {manifestHeader + alice + "  faucet: {limit: 5}\n", "m.yaml:6: spec.faucet.limit: unknown field: known fields are enabled, maxAmount"},
		"unknown at top":       {manifestHeader + alice + "sepc: {}\n", "m.yaml:6: sepc: unknown field: known fields are apiVersion, kind, metadata, spec, status"},
		"empty builder rule":   {manifestHeader + alice + "  builder: {when: ''}\n", `m.yaml:6: spec.builder.when: "" is invalid: must be a string of 1 to 1024 characters`},
		"long builder rule": {manifestHeader + alice + "  builder: {when: '" + strings.Repeat("x", 1025) + "'}\n",
			"m.yaml:6: spec.builder.when: \"" + strings.Repeat("x", 99) + "… is invalid: must be a string of 1 to 1024 characters"},
		"short interval":     {manifestHeader + alice + "  builder: {interval: 9ms}\n", `m.yaml:6: spec.builder.interval: "9ms" is invalid: ` + rule("spec.builder.interval", 0)},
		"interval as number": {manifestHeader + alice + "  builder: {interval: 3}\n", "m.yaml:6: spec.builder.interval: 3 is invalid: " + rule("spec.builder.interval", 0)},
		"override":           {manifestHeader + "  validators: [{name: alice, stake: 1, builder: {interval: 2h}}]\n", `m.yaml:5: spec.validators[0].builder.interval: "2h" is invalid: ` + rule("spec.validators.items.builder.interval", 0)},
		"negative duration":  {manifestHeader + alice + "  consensus: {minBlockInterval: -1s}\n", `m.yaml:6: spec.consensus.minBlockInterval: "-1s" is invalid: ` + rule("spec.consensus.minBlockInterval", 0)},
		"timeout 0":          {manifestHeader + alice + "  consensus: {proposeTimeout: 0s}\n", `m.yaml:6: spec.consensus.proposeTimeout: "0s" is invalid: ` + rule("spec.consensus.proposeTimeout", 0)},
		"large and small": {manifestHeader + alice + "  builder: {maxRecords: 50001, maxBytes: 255}\n",
			"m.yaml: 2 problems\n  m.yaml:6: spec.builder.maxBytes: 255 is invalid: must be an integer from 256 to 8388608\n  m.yaml:6: spec.builder.maxRecords: 50001 is invalid: must be an integer from 1 to 50000"},
		"negative reward":    {manifestHeader + alice + "  ledger: {blockReward: -1}\n", "m.yaml:6: spec.ledger.blockReward: -1 is invalid: must be an integer from 0 to 9007199254740991"},
		"invalid account":    {manifestHeader + alice + "  ledger: {accounts: [{account: bob, balance: 1}], openAccounts: true}\n", `m.yaml:6: spec.ledger.accounts[0].account: "bob" is invalid: ` + rule("spec.ledger.accounts.items.account", 0)},
		"open account":       {manifestHeader + alice + "  ledger:\n    accounts: [{account: " + open + ", balance: 1}]\n", "m.yaml:7: spec.ledger.accounts: " + rule("spec.ledger", 0)},
		"GENESIS":            {manifestHeader + alice + "  ledger: {openAccounts: true, accounts: [{account: 00000000-0000-0000-0000-000000000000, balance: 1}]}\n", `m.yaml:6: spec.ledger.accounts[0].account: "00000000-0000-0000-0000-000000000000" is invalid: ` + rule("spec.ledger.accounts.items.account", 1)},
		"duplicate accounts": {manifestHeader + alice + "  ledger: {accounts: [{account: " + key + ", balance: 1}, {account: " + strings.ToUpper(key) + ", balance: 1}]}\n", "m.yaml:6: spec.ledger.accounts: the account " + key + " is *"},
		"balances":           {manifestHeader + alice + "  ledger: {openAccounts: true, accounts: [{account: " + key + ", balance: 9007199254740991}, {account: " + open + ", balance: 1}]}\n", "m.yaml:6: spec.ledger.accounts: " + rule("spec.ledger.accounts", 0)},
		"dev accounts":       {manifestHeader + alice + "  ledger: {devAccounts: {count: 101}}\n", "m.yaml:6: spec.ledger.devAccounts.count: 101 is invalid: must be an integer from 1 to 100"},
		"balances with dev":  {manifestHeader + alice + "  ledger: {accounts: [{account: " + key + ", balance: 9007199254740891}], devAccounts: {count: 100, balance: 2}}\n", "m.yaml:6: spec.ledger.devAccounts: " + rule("spec.ledger", 1)},
		"guests":             {manifestHeader + alice + "  console: {guests: true}\n", "m.yaml:6: spec.console.guests: " + rule("spec.console", 0)},
		"too many guests":    {manifestHeader + alice + "  console: {maxGuests: 1001}\n", "m.yaml:6: spec.console.maxGuests: 1001 is invalid: must be an integer from 1 to 1000"},
		"string as boolean":  {manifestHeader + alice + "  faucet: {enabled: maybe}\n", "m.yaml:6: spec.faucet.enabled: \"maybe\" is invalid: must be true or false"},
		"small volume":       {manifestHeader + alice + "  storage: {size: 1Mi}\n", `m.yaml:6: spec.storage.size: "1Mi" is invalid: ` + rule("spec.storage.size", 0)},
		"negative volume":    {manifestHeader + alice + "  storage: {size: -1Gi}\n", `m.yaml:6: spec.storage.size: "-1Gi" is invalid: ` + rule("spec.storage.size", 0)},
		"invalid volume":     {manifestHeader + alice + "  storage: {size: 1GB}\n", `m.yaml:6: spec.storage.size: "1GB" is invalid: ` + rule("spec.storage.size", 0)},
		"few blocks":         {manifestHeader + alice + "  storage: {keepBlocks: 999}\n", "m.yaml:6: spec.storage.keepBlocks: 999 is invalid: " + rule("spec.storage.keepBlocks", 0)},
		"enum":               {manifestHeader + alice + "  storage: {whenDeleted: Forget}\n", "m.yaml:6: spec.storage.whenDeleted: \"Forget\" is invalid: must be Retain or Delete"},
		"duplicate hosts":    {manifestHeader + alice + "  api: {allowedHosts: [a, b, a]}\n", `m.yaml:6: spec.api.allowedHosts[2]: "a" is a duplicate`},
		"quantity":           {manifestHeader + alice + "  template: {resources: {limits: {cpu: lots}}}\n", `m.yaml:6: spec.template.resources.limits.cpu: "lots" is invalid: must be a quantity such as 500m, 2 or 1Gi`},
		"pod template":       {manifestHeader + alice + "  template: {tolerations: [{kee: x}]}\n", "m.yaml:6: spec.template.tolerations[0].kee: unknown field: known fields are effect, key, operator, tolerationSeconds, value"},
		"several problems": {manifestHeader + "  validators:\n  - {name: alice, stake: -1}\n  - {name: alice, stak: 2}\n  paused: 1\n",
			"m.yaml: 5 problems" +
				"\n  m.yaml:6: spec.validators[0].stake: -1 is invalid: " + stake +
				"\n  m.yaml:7: spec.validators[1].name: \"alice\" is a duplicate" +
				"\n  m.yaml:7: spec.validators[1].stak: unknown field: known fields are bandwidth, builder, commissionPercent, image, logLevel, name, region, replicas, stake, storage, template" +
				"\n  m.yaml:7: spec.validators[1].stake: is required: " + stake +
				"\n  m.yaml:8: spec.paused: 1 is invalid: must be true or false"},
	}
}

func TestErrors(t *testing.T) {
	for name, tt := range invalidManifests() {
		t.Run(name, func(t *testing.T) {
			_, err := Read("m.yaml", strings.NewReader(tt.text))
			var e *Error
			if !errors.As(err, &e) {
				t.Fatalf("got %v, want an *Error", err)
			}
			want, rest, isPrefix := strings.Cut(tt.want, "*")
			if got := err.Error(); got != tt.want && !(isPrefix && rest == "" && strings.HasPrefix(got, want)) {
				t.Errorf("got\n%s\nwant\n%s", got, tt.want)
			}
		})
	}
}

func validatorLines(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "  - {name: v%d, stake: 1}\n", i)
	}
	return b.String()
}

// aliasBomb returns a small file whose aliases expand to a billion items.
func aliasBomb() string {
	text := manifestHeader + "  a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n"
	for i := range 9 {
		alias := fmt.Sprintf("*a%d", i)
		text += fmt.Sprintf("  a%d: &a%d [%s]\n", i+1, i+1, strings.Join([]string{alias, alias, alias, alias, alias, alias, alias, alias, alias, alias}, ", "))
	}
	return text
}

// TestManyProblems checks that every problem is found once and has its own line, and that the
// error text has a limited length.
func TestManyProblems(t *testing.T) {
	const many = maxProblems
	var b strings.Builder
	b.WriteString(manifestHeader + "  validators: [{name: alice, stake: 1}]\n") // five lines
	for i := range many {
		fmt.Fprintf(&b, "  wrong%d: 1\n", i)
	}
	_, err := Read("m.yaml", strings.NewReader(b.String()))
	var e *Error
	if !errors.As(err, &e) || len(e.Problems) != many {
		t.Fatalf("got %v, want %d problems", err, many)
	}
	for i, p := range e.Problems {
		if want := fmt.Sprintf("spec.wrong%d", i); p.Field != want || p.Line != 6+i {
			t.Fatalf("problem %d is at %s in line %d: want %s in line %d", i, p.Field, p.Line, want, 6+i)
		}
	}
	if text := err.Error(); !strings.HasSuffix(text, fmt.Sprintf("\n  and %d more", many-20)) || strings.Count(text, "\n") != 21 {
		t.Errorf("got %.2000s", text)
	}
}

// TestLongList checks that only the first items of a list that is too long are validated.
func TestLongList(t *testing.T) {
	suitetest.Long(t)

	text := manifestHeader + "  validators:\n" + strings.Repeat("  - {name: a, stake: -1}\n", 20_000)
	_, err := Read("m.yaml", strings.NewReader(text))
	var e *Error
	if !errors.As(err, &e) {
		t.Fatal(err)
	}
	stakes := 0
	for _, p := range e.Problems {
		if strings.HasSuffix(p.Field, ".stake") {
			stakes++
		}
	}
	if want := "a list of 20000 items is invalid: must be a list of 1 to 100 items"; !strings.Contains(err.Error(), want) || stakes != 101 {
		t.Errorf("%d stakes, and got %v", stakes, err)
	}
}
