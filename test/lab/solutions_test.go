package lab_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// variant is a changed solution.
type variant struct {
	name    string
	unmet   string // the only requirement that is not met
	advice  string // a part of the output
	patch   patch
	earlier int // records in the pool

	isHomework  bool
	isFirstTier bool
	timesOut    bool // the check waits for an effect that never comes
}

// Lines of the solution that several variants change.
const (
	addToPool = "self.pool.extend(records)"
	build     = "self.build_if_due()"
	countRule = "len(self.pool) >= 3"
	spanRule  = "max(times) - min(times) >= self.span"
	clearPool = "self.pool = []"
	addBlock  = `self.chain.append({"items": items})`
	canPay    = "if can_pay(record, earlier):"
	prevHash  = "digest(earlier[-1]) if earlier else None"
	send      = "await connection.send(response)"
)

var everyThreeSeconds = patch{
	build, "",
	"await server.serve_forever()", "while True: await asyncio.sleep(3); ledger.build_if_due()",
}

var correctVariants = []variant{
	{name: "one earlier record", earlier: 1},
	{name: "two earlier records", earlier: 2},
	{name: "long chain", patch: patch{
		"self.chain: list[Json] = []",
		`self.chain = [{"items": [new_record({"sender": ZEROS, "receiver": "a", "amount": 1})]}] * 500`,
	}},
	{name: "other order, hash and formats", patch: patch{
		"for record in self.pool:", "for record in reversed(self.pool):",
		prevHash, "hash(str(self.chain[-1])) if self.chain else 0",
		"time.time()", "time.ctime()",
		`"amount": amount`, `"amount": float(amount)`,
		send, "await connection.send(json.dumps(json.loads(response), indent=2, sort_keys=True).encode())",
	}},
	{name: "rejects an overdraft", patch: patch{
		addToPool, `if not all(can_pay(r, [i for b in self.chain for i in b["items"]]) for r in records):
            return failure(402, "no funds")
        ` + addToPool,
	}},
	{name: "drops before it counts", patch: patch{
		addToPool, `self.pool += [r for r in records if can_pay(r, [i for b in self.chain for i in b["items"]])]`,
	}},
	{name: "merges later", patch: patch{
		build, "",
		addToPool, "asyncio.get_running_loop().call_later(0.3, lambda: (" + addToPool + ", " + build + "))",
	}},
	{name: "builds within a merge", patch: patch{
		build, "",
		addToPool, "for r in records: self.pool.append(r); " + build,
	}},
	{name: "without the extra", unmet: "extra", patch: patch{canPay, "if can_pay(record, history):"}},
	{name: "every three seconds", earlier: 2, patch: everyThreeSeconds},
	{name: "homework in whole seconds", isHomework: true, earlier: 2, patch: patch{
		"time.time()", "int(time.time())",
		">= self.span", "> self.span",
	}},
	{name: "homework with a periodic builder", isHomework: true, earlier: 1,
		patch: slices.Concat(everyThreeSeconds, patch{"sleep(3)", "sleep(0.7)"})},
}

var mistakes = []variant{
	{name: "one request per connection", unmet: "pool", patch: patch{send, send + "; return"}},
	{name: "str instead of JSON", unmet: "pool", patch: patch{"json.dumps(respond(", "str(respond("}},
	{name: "start is required", unmet: "blocks", patch: patch{`args.get("start", 0)`, `args["start"]`}},
	{name: "status 200", unmet: "merge", patch: patch{"202", "200"}},
	{name: "forgets the record", unmet: "pooled", timesOut: true, patch: patch{addToPool, ""}},
	{name: "block for each record", unmet: "pooled", patch: patch{countRule, "True"}},
	{name: "no time", unmet: "fields", patch: patch{`"t": time.time(),`, ""}},
	{name: "crashes without args", unmet: "error", patch: patch{
		`"pool" not in args`, "False",
		"except Exception", "except OSError",
	}},
	{name: "four records", unmet: "build", timesOut: true, patch: patch{">= 3", "> 3"}},
	{name: "zeros cannot pay", unmet: "mint", timesOut: true, patch: patch{"sender == ZEROS", "sender == 0"}},
	{name: "keeps the pool", unmet: "clear", timesOut: true, patch: patch{clearPool, ""}},
	{name: "removes while it loops", unmet: "clear", timesOut: true, patch: patch{
		clearPool, "",
		"history + items", "history + items; self.pool.remove(record)",
	}},
	{name: "first record only", unmet: "batch", timesOut: true, patch: patch{"extend(records)", "append(records[0])"}},
	{name: "two records", unmet: "wait", isFirstTier: true, patch: patch{">= 3", ">= 2"}},
	{name: "splits the pool", unmet: "pack", patch: patch{addBlock, `self.chain += [{"items": [i]} for i in items]`}},
	{name: "loses the time", unmet: "items", patch: patch{"{**record,", `{**record, "t": None,`}},
	{name: "no hash", unmet: "hash", patch: patch{prevHash, "None"}},
	{name: "ignores start", unmet: "start", patch: patch{"[start:]", ""}},
	{name: "counts from one", unmet: "start", patch: patch{"[start:]", "[max(0, start - 1):]"}},
	{name: "keeps one token", unmet: "pay", patch: patch{"<= received", "< received"}},
	{name: "no balances", unmet: "overdraft", patch: patch{canPay, "if True:"}},
	{name: "overdraft stays", unmet: "overdraft", timesOut: true, patch: patch{
		clearPool, "self.pool = [r for r in self.pool if not can_pay(r, history)]",
	}},
	{name: "drops the whole pool", unmet: "overdraft", timesOut: true, patch: patch{
		"if items:", "if len(items) >= 3:",
	}},
	{name: "never subtracts", unmet: "balance", patch: patch{"received - sent", "received"}},
	{name: "credits only mints", unmet: "balance", patch: patch{
		`item["receiver"] == sender`, `item["receiver"] == sender and item["sender"] == ZEROS`,
	}},
	{name: "ledger per connection", unmet: "pooled", advice: "all connections", timesOut: true, patch: patch{
		"async for message", "ledger = Ledger(0)\n            async for message",
	}},
	{name: "replaces the pool", unmet: "pooled", advice: "Do not replace", timesOut: true,
		patch: patch{addToPool, "self.pool = records"}},
	{name: "exception in the builder", unmet: "build", advice: "exception", patch: patch{".encode()", ""}},
	{name: "exits midway", unmet: "build", advice: "connection ended", patch: patch{
		clearPool, "self.pool = os._exit(1) if self.chain else []",
	}},
	{name: "constant hash", unmet: "hash", patch: patch{"digest(earlier[-1])", "digest({})"}},
	{name: "newest block first", unmet: "start", patch: patch{"chain[start:]", "chain[::-1][start:]"}},
	{name: "exactly three", unmet: "trigger", timesOut: true, patch: patch{">= 3", "== 3"}},
	{name: "span of the last two", unmet: "trigger", isHomework: true, timesOut: true,
		patch: patch{"min(times)", "min(times[-2:])"}},
	{name: "span in minutes", unmet: "build", isHomework: true, timesOut: true,
		patch: patch{spanRule, spanRule + " * 60"}},
	{name: "both rules", unmet: "wait", isHomework: true, patch: patch{spanRule, spanRule + " or " + countRule}},
	{name: "age instead of span", unmet: "wait", isHomework: true,
		patch: slices.Concat(everyThreeSeconds, patch{"sleep(3)", "sleep(0.1)", "max(times)", "time.time()"})},
}

func TestSolutionPasses(t *testing.T) {
	t.Parallel()

	url := startPython(t, "solution.py", nil)
	for range suitetest.ByTier(t, 1, 2) { // a check can be repeated
		expectUnmet(t, "", url, patient)
	}
}

func TestCorrectVariants(t *testing.T) {
	t.Parallel()

	for _, v := range correctVariants {
		t.Run(v.name, v.check)
	}
}

func TestMistakes(t *testing.T) {
	t.Parallel()

	for _, v := range mistakes {
		t.Run(v.name, v.check)
	}
}

func (v variant) check(t *testing.T) {
	if !v.isFirstTier {
		suitetest.FullOnly(t, slowReason)
	}
	t.Parallel()

	var serverFlags []string
	flags := []string{patient}
	if v.timesOut {
		flags = []string{"--timeout=20s"}
	}
	if v.isHomework {
		serverFlags = []string{"--span=" + spanSeconds}
		flags = append(flags, "--span="+spanSeconds+"s")
	}

	url := startPython(t, "solution.py", v.patch, serverFlags...)
	addRecords(t, url, v.earlier)
	if out := expectUnmet(t, v.unmet, url, flags...); !strings.Contains(out, v.advice) {
		t.Errorf("the output lacks %q", v.advice)
	}
}
