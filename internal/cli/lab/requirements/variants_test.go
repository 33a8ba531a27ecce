package requirements

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

type rule int

const (
	bothRules rule = iota
	countOnly
	spanOnly
)

// variant is a change of the solution.
type variant struct {
	name    string
	unmet   string // the only requirement that is not met
	blocked string // the requirements that may then be not checked; "*": any
	rule    rule
	change  func(*student)
}

func replacing(op, old, text string) func(*student) {
	return func(s *student) { s.rewrite(op, func(r string) string { return strings.ReplaceAll(r, old, text) }) }
}

func earlierRecords(count int) func(*student) {
	return func(s *student) {
		for range count {
			s.pool = append(s.pool, object{"sender": zeros, "receiver": "x", "amount": 7.0, "t": s.now(), "prev_hash": nil})
		}
	}
}

func wholeSeconds(s *student) { s.now = func() any { return math.Floor(seconds(time.Now())) } }

func dueIf(isDue func(s *student) bool) func(*student) {
	return func(s *student) { s.isDue = func() bool { return len(s.pool) > 0 && isDue(s) } }
}

func spanOf(share float64) func(*student) {
	return dueIf(func(s *student) bool { return s.apart(0) >= share*s.span.Seconds() })
}

func paysIf(holds func(amount, balance float64) bool) func(*student) {
	return func(s *student) {
		s.canPay = func(r object, earlier []object) bool {
			return r["sender"] == zeros || holds(amount(r), s.balanceOf(r["sender"], earlier))
		}
	}
}

func balanceFrom(relevant func(s *student, account any, earlier []object) []object) func(*student) {
	return func(s *student) {
		correct := s.balanceOf
		s.balanceOf = func(account any, earlier []object) float64 {
			return correct(account, relevant(s, account, slices.Clone(earlier)))
		}
	}
}

func sealing(name string, value func(s *student, r object, earlier []object) any) func(*student) {
	return func(s *student) {
		correct := s.seal
		s.seal = func(r object, earlier []object) object { return with(correct(r, earlier), name, value(s, r, earlier)) }
	}
}

func taking(split func(pool []object) (taken, rest []object)) func(*student) {
	return func(s *student) {
		s.take = func() []object {
			taken, rest := split(s.pool)
			s.pool = append([]object{}, rest...)
			return taken
		}
	}
}

func listing(change func(chain []object, start int) []object) func(*student) {
	return func(s *student) {
		s.list = func(args object) any {
			start, _ := args["start"].(float64)
			return append([]object{}, change(slices.Clone(s.chain), min(int(start), len(s.chain)))...)
		}
	}
}

func onRequest(only string, respond func(s *student, args object, correct func() []any) []any) func(*student) {
	return func(s *student) {
		s.respond = func(op string, args object) []any {
			correct := func() []any { return s.respondCorrectly(op, args) }
			if only == "" || op == only {
				return respond(s, args, correct)
			}
			return correct()
		}
	}
}

var freedoms = []variant{
	{name: "solution", change: func(*student) {}},
	{name: "one earlier record", change: earlierRecords(1)},
	{name: "two earlier records", change: earlierRecords(2)},
	{name: "a genesis block", change: func(s *student) { s.store([]object{}) }},
	{name: "whole seconds", change: wholeSeconds},
	{name: "whole seconds and more than the span", rule: spanOnly, change: func(s *student) {
		wholeSeconds(s)
		s.isDue = func() bool { return s.apart(0) > s.span.Seconds() }
	}},
	{name: "time as text", rule: countOnly,
		change: func(s *student) { s.now = func() any { return time.Now().Format(time.ANSIC) } }},
	{name: "a slow host", change: func(s *student) { s.latency = 40 * time.Millisecond }},
	{name: "starts late", change: func(s *student) { s.startsAt = time.Now().Add(8 * time.Second) }},
	{name: "greets", change: func(s *student) { s.greeting = `{"status":200,"error":"OK","response":"Hi"}` }},
	{name: "greets in plain text", change: func(s *student) { s.greeting = "Welcome!" }},
	{name: "announces each merge", change: onRequest("merge", func(_ *student, _ object, correct func() []any) []any {
		return slices.Concat([]any{`{"event":"pool"}`}, correct(), []any{`{"status":400,"error":"dropped"}`})
	})},
	{name: "greets with its pool", change: func(s *student) { s.greeting = `{"status":200,"response":{"pool":[]}}` }},
	{name: "upper case", change: func(s *student) {
		s.rewrite("", func(r string) string {
			return regexp.MustCompile(`[-0-9a-f]{36}`).ReplaceAllStringFunc(r, strings.ToUpper)
		})
	}},
	{name: "mines with an earlier record", change: all(earlierRecords(1), miningFor(time.Second))},
	{name: "reverses a block", change: taking(func(pool []object) (_, _ []object) {
		slices.Reverse(pool)
		return pool, nil
	})},
	{name: "rejects an overdraft", change: rejectOverdrafts},
	{name: "closes after an error", change: func(s *student) {
		rejectOverdrafts(s)
		onRequest("merge", func(_ *student, _ object, correct func() []any) []any {
			if r := correct(); r[0].(object)["status"] == 202 {
				return r
			} else {
				return append(r, nil)
			}
		})(s)
	}},
	{name: "drops before it counts", change: func(s *student) {
		s.accept = func(records []object) int {
			s.pool = append(s.pool, records...)
			s.dropFromPool(func(r object) bool { return !s.canPay(r, s.history()) })
			return 202
		}
	}},
	{name: "merges later", change: func(s *student) {
		var queue [][]object
		s.accept = func(records []object) int {
			queue = append(queue, records)
			s.later(300*time.Millisecond, func() {
				s.pool = append(s.pool, queue[0]...)
				queue = queue[1:]
				s.buildIfDue()
			})
			return 202
		}
	}},
	{name: "builds within a merge", change: func(s *student) {
		s.accept = func(records []object) int {
			for _, r := range records {
				s.pool = append(s.pool, r)
				s.buildIfDue()
			}
			return 202
		}
	}},
	{name: "mines for a second", change: miningFor(time.Second)},
	{name: "mines while the records stay in the pool", rule: countOnly, change: miningInPool(time.Second, keepNewer)},
	{name: "mines slowly while the records stay in the pool", rule: countOnly, change: miningInPool(5*time.Second, keepNewer)},
	{name: "announces each record with status 202", change: onRequest("merge", func(_ *student, args object, correct func() []any) []any {
		records, _ := args["pool"].([]any)
		return append(correct(), slices.Repeat([]any{`{"status":202,"event":"pooled"}`}, len(records))...)
	})},
	{name: "placeholder for the first hash", change: func(s *student) {
		store := s.store
		s.store = func(items []object) {
			if len(items) > 0 {
				items[0] = with(items[0], "prev_hash", "0")
			}
			store(items)
		}
	}},
	{name: "one hash per block",
		change: sealing("prev_hash", func(s *student, _ object, _ []object) any { return digest(s.chain) })},
	{name: "no payment to itself", change: func(s *student) {
		correct := s.canPay
		s.canPay = func(r object, earlier []object) bool { return r["sender"] != r["receiver"] && correct(r, earlier) }
	}},
}

// miningInPool copies the pool, works for a while, and only then replaces the pool by the rest.
func miningInPool(d time.Duration, rest func(newer []object) []object) func(*student) {
	return func(s *student) {
		isDue, store := s.isDue, s.store
		isMining := false

		s.isDue = func() bool { return !isMining && isDue() }
		s.take = func() []object { return s.pool }
		s.store = func(items []object) {
			isMining = true
			copied := len(s.pool)

			s.later(d, func() {
				store(items)
				s.pool = rest(s.pool[copied:])
				isMining = false
			})
		}
	}
}

func keepNewer(newer []object) []object { return newer }

func rejectOverdrafts(s *student) {
	s.accept = func(records []object) int {
		if !s.canPay(records[0], s.history()) {
			return 400
		}
		s.pool = append(s.pool, records...)
		return 202
	}
}

var mistakes = slices.Concat(formMistakes, poolMistakes, ruleMistakes, blockMistakes, paymentMistakes)

var formMistakes = []variant{
	{name: "null for an empty list", unmet: pool, change: replacing("", "[]", "null")},
	{name: "null for no blocks", unmet: blocks, change: replacing("blocks", "[]", "null")},
	{name: "200 for 202", unmet: merge, change: replacing("", `"status":202`, `"status":200`)},
	{name: "202 for 200", unmet: pool, change: replacing("", `"status":200`, `"status":202`)},
	{name: "status as text", unmet: pool, change: func(s *student) {
		s.rewrite("", strings.NewReplacer(`"status":200`, `"status":"200"`, `"status":202`, `"status":"202"`, `:500`, `:"500"`).Replace)
	}},
	{name: "another name for items", unmet: blocks, change: replacing("blocks", `"items"`, `"records"`)},
	{name: "another name for status", unmet: pool, blocked: missing, change: replacing("", `"status"`, `"code"`)},
	{name: "single quotes", unmet: pool, blocked: "*", change: replacing("", `"`, `'`)},
	{name: "400 for 500", unmet: missing, change: replacing("", `"status":500`, `"status":400`)},
	{name: "one request per connection", unmet: pool, change: onRequest("", func(_ *student, _ object, correct func() []any) []any {
		return append(correct(), nil)
	})},
	{name: "requires args", unmet: blocks, change: onRequest("blocks", func(_ *student, args object, correct func() []any) []any {
		if args["start"] == nil {
			return []any{object{"status": 500}}
		}
		return correct()
	})},
	{name: "crashes without args", unmet: missing,
		change: onRequest("merge", func(s *student, args object, correct func() []any) []any {
			s.hasCrashed = args == nil
			return correct()
		})},
	{name: "accepts args without pool", unmet: missing,
		change: onRequest("merge", func(_ *student, args object, correct func() []any) []any {
			if args != nil && args["pool"] == nil {
				args["pool"] = []any{}
			}
			return correct()
		})},
	{name: "hangs after a block", unmet: build, blocked: "*",
		change: onRequest("", func(s *student, _ object, correct func() []any) []any {
			if len(s.chain) > 0 {
				return []any{}
			}
			return correct()
		})},
	{name: "crashes in the builder", unmet: build, blocked: "*", change: func(s *student) {
		s.store = func([]object) { s.hasCrashed = true }
	}},
}

var poolMistakes = []variant{
	{name: "forgets the record", unmet: pooled, blocked: "*", change: forgetRecords},
	{name: "replaces the pool", unmet: pooled, blocked: "*", change: replacePool},
	{name: "pool per connection", unmet: pooled, change: func(s *student) { s.onConnect = func() { s.pool = []object{} } }},
	{name: "swallows an equal record", unmet: pooled, change: func(s *student) {
		s.accept = func(records []object) int {
			for _, r := range records {
				isEqual := func(other object) bool { return digest(with(other, "t", 0)) == digest(with(r, "t", 0)) }
				if !slices.ContainsFunc(s.pool, isEqual) {
					s.pool = append(s.pool, r)
				}
			}
			return 202
		}
	}},
	{name: "a set of the merged records", unmet: batch, rule: spanOnly, change: compactMerges},
	{name: "a set of the merged records", unmet: pack, rule: countOnly, change: compactMerges},
	{name: "responds to each record", unmet: batch, change: onRequest("merge", func(_ *student, args object, correct func() []any) []any {
		records, _ := args["pool"].([]any)
		return slices.Repeat(correct(), max(1, len(records)))
	})},
	{name: "first record only", unmet: batch, blocked: trigger, change: keepFirstRecord},
	{name: "no time", unmet: fields, blocked: items, rule: countOnly,
		change: func(s *student) { s.now = func() any { return nil } }},
	{name: "constant time", unmet: fields, rule: countOnly, change: func(s *student) { s.now = func() any { return 1.0 } }},
	{name: "empty string for null", unmet: fields, change: replacing("pool", `"prev_hash":null`, `"prev_hash":""`)},
}

func replacePool(s *student) {
	s.accept = func(records []object) int {
		s.pool = records
		return 202
	}
}

func keepFirstRecord(s *student) {
	s.accept = func(records []object) int {
		s.pool = append(s.pool, records[0])
		return 202
	}
}

func compactMerges(s *student) {
	s.accept = func(records []object) int {
		s.pool = append(s.pool, slices.CompactFunc(records, func(a, b object) bool { return digest(a) == digest(b) })...)
		return 202
	}
}

var ruleMistakes = []variant{
	{name: "block for each record", unmet: pooled, blocked: "*", change: func(s *student) {
		s.interval = 0
		dueIf(func(*student) bool { return true })(s)
	}},
	{name: "no builder", unmet: build, blocked: "*", change: noBuilder},
	{name: "more than three", unmet: build, rule: countOnly, change: dueIf(func(s *student) bool { return len(s.pool) > 3 })},
	{name: "two records", unmet: wait, blocked: "pack extra", rule: countOnly,
		change: dueIf(func(s *student) bool { return len(s.pool) >= 2 })},
	{name: "two records after the first block", unmet: wait, blocked: extra, rule: countOnly, change: dueIf(func(s *student) bool {
		return len(s.pool) >= 3-min(1, len(s.chain))
	})},
	{name: "more than three, without the oldest", unmet: build, blocked: "*", rule: countOnly, change: func(s *student) {
		dueIf(func(s *student) bool { return len(s.pool) > 3 })(s)
		taking(func(pool []object) (_, _ []object) { return pool[1:], pool[:1] })(s)
	}},
	{name: "exactly three", unmet: trigger, rule: countOnly, change: dueIf(func(s *student) bool { return len(s.pool) == 3 })},
	{name: "a multiple of three", unmet: trigger, rule: countOnly,
		change: dueIf(func(s *student) bool { return len(s.pool)%3 == 0 })},
	{name: "a fifth too short", unmet: wait, rule: spanOnly, change: spanOf(0.8)},
	{name: "a fifth too long", unmet: build, rule: spanOnly, change: spanOf(1.2)},
	{name: "span in minutes", unmet: build, blocked: "*", rule: spanOnly, change: spanOf(60)},
	{name: "span of the last two", unmet: trigger, rule: spanOnly, change: dueIf(func(s *student) bool {
		return s.apart(len(s.pool)-2) >= s.span.Seconds()
	})},
	{name: "still three records", unmet: wait, blocked: "build pack trigger", rule: spanOnly, change: dueIf(func(s *student) bool {
		return len(s.pool) >= 3
	})},
	{name: "the span and three records", unmet: build, rule: spanOnly, change: dueIf(func(s *student) bool {
		return len(s.pool) >= 3 && s.apart(0) >= s.span.Seconds()
	})},
	{name: "age instead of span", unmet: wait, blocked: "build pack trigger", rule: spanOnly, change: func(s *student) {
		s.interval = max(s.interval, 100*time.Millisecond)
		dueIf(func(s *student) bool { return seconds(time.Now())-s.pool[0]["t"].(float64) >= s.span.Seconds() })(s)
	}},
	{name: "span since the last block", unmet: wait, rule: spanOnly, change: func(s *student) {
		since := seconds(time.Now())
		dueIf(func(s *student) bool { return s.pool[len(s.pool)-1]["t"].(float64)-since >= s.span.Seconds() })(s)

		store := s.store
		s.store = func(items []object) {
			since = seconds(time.Now())
			store(items)
		}
	}},
	{name: "an unordered set", unmet: build, blocked: "*", rule: spanOnly, change: dueIf(func(s *student) bool {
		byDigest := func(a, b object) int { return strings.Compare(digest(a["amount"]), digest(b["amount"])) }
		sorted := slices.SortedFunc(slices.Values(s.pool), byDigest)

		return sorted[len(sorted)-1]["t"].(float64)-sorted[0]["t"].(float64) >= s.span.Seconds()
	})},
}

var blockMistakes = []variant{
	{name: "zeros cannot pay", unmet: mint, blocked: "*",
		change: func(s *student) { s.canPay = func(object, []object) bool { return false } }},
	{name: "no block", unmet: mint, blocked: "*", change: loseBlocks},
	{name: "keeps the pool", unmet: emptied, blocked: "*",
		change: taking(func(pool []object) (_, _ []object) { return pool, pool })},
	{name: "leaves the newest", unmet: emptied, blocked: "*", change: taking(func(pool []object) (_, _ []object) {
		return pool[:len(pool)-1], pool[len(pool)-1:]
	})},
	{name: "loses the fourth", unmet: pack, blocked: "*",
		change: taking(func(pool []object) (_, _ []object) { return pool[:min(3, len(pool))], nil })},
	{name: "loses the newest", unmet: pack, blocked: "*",
		change: taking(func(pool []object) (_, _ []object) { return pool[:len(pool)-1], nil })},
	{name: "clears the pool after mining", unmet: pack, rule: countOnly,
		change: miningInPool(time.Second, func([]object) []object { return []object{} })},
	{name: "splits the pool", unmet: pack, change: func(s *student) {
		store := s.store
		s.store = func(items []object) {
			for _, item := range items {
				store([]object{item})
			}
		}
	}},
	{name: "one growing block", unmet: items, blocked: "*", change: func(s *student) {
		s.store = func(items []object) { s.chain = []object{{"items": append(s.history(), items...)}} }
	}},
	{name: "shows only the last block", unmet: items, blocked: "*", change: listing(func(chain []object, _ int) []object {
		return chain[max(0, len(chain)-1):]
	})},
	{name: "loses the time", unmet: items, change: sealing("t", func(*student, object, []object) any { return nil })},
	{name: "time of the block", unmet: items, change: sealing("t", func(s *student, _ object, _ []object) any { return s.now() })},
	{name: "no hash", unmet: hash, change: sealing("prev_hash", func(*student, object, []object) any { return nil })},
	{name: "constant hash", unmet: hash, change: sealing("prev_hash", func(*student, object, []object) any { return "ab" })},
	{name: "hash of the last block's record", unmet: hash, change: sealing("prev_hash", func(s *student, _ object, _ []object) any {
		if len(s.chain) == 0 {
			return nil
		}
		return digest(s.history())
	})},
	{name: "ignores start", unmet: start, change: listing(func(chain []object, _ int) []object { return chain })},
	{name: "counts from one", unmet: start,
		change: listing(func(chain []object, start int) []object { return chain[max(0, start-1):] })},
	{name: "one block for start", unmet: start, change: listing(func(chain []object, start int) []object {
		if start > 0 {
			return chain[start:min(start+1, len(chain))]
		}
		return chain
	})},
	{name: "newest block first", unmet: start, change: listing(func(chain []object, start int) []object {
		slices.Reverse(chain)
		return chain[start:]
	})},
}

var paymentMistakes = []variant{
	{name: "keeps one token", unmet: pay, change: paysIf(func(amount, balance float64) bool { return amount < balance })},
	{name: "no payments", unmet: pay, blocked: "overdraft balance extra", change: paysIf(func(_, _ float64) bool { return false })},
	{name: "compares text", unmet: pay, blocked: "*",
		change: paysIf(func(a, b float64) bool { return fmt.Sprint(a) <= fmt.Sprint(b) })},
	{name: "no balances", unmet: overdraft, blocked: "balance extra", change: paysIf(func(_, _ float64) bool { return true })},
	{name: "any positive balance", unmet: overdraft, blocked: "balance extra",
		change: paysIf(func(_, b float64) bool { return b > 0 })},
	{name: "overdraft stays", unmet: overdraft, blocked: "*", change: func(s *student) {
		taking(func(pool []object) (_, _ []object) {
			return pool, slices.DeleteFunc(slices.Clone(pool), func(r object) bool { return s.canPay(r, s.history()) })
		})(s)
	}},
	{name: "stops at an overdraft", unmet: overdraft, blocked: "balance extra", change: func(s *student) {
		taking(func(pool []object) (_, _ []object) {
			if i := slices.IndexFunc(pool, func(r object) bool { return !s.canPay(r, s.history()) }); i >= 0 {
				return pool[:i], nil
			}
			return pool, nil
		})(s)
	}},
	{name: "drops the whole pool", unmet: overdraft, blocked: "*", change: func(s *student) {
		taking(func(pool []object) (_, _ []object) {
			if slices.ContainsFunc(pool, func(r object) bool { return !s.canPay(r, s.history()) }) {
				return nil, nil
			}
			return pool, nil
		})(s)
	}},
	{name: "drops a small block", unmet: overdraft, blocked: "*", rule: countOnly, change: func(s *student) {
		store := s.store
		s.store = func(items []object) {
			if len(items) >= 3 {
				store(items)
			}
		}
	}},
	{name: "stalls on an unknown sender", unmet: overdraft, blocked: "*", change: func(s *student) {
		isDue := s.isDue
		isUnknown := func(r object) bool { return r["sender"] != zeros && sum(s.history(), "receiver", r["sender"]) == 0 }
		s.isDue = func() bool { return isDue() && !slices.ContainsFunc(s.pool, isUnknown) }
	}},
	{name: "never subtracts", unmet: balance, blocked: extra,
		change: balanceFrom(func(_ *student, account any, earlier []object) []object {
			return slices.DeleteFunc(earlier, func(r object) bool { return r["sender"] == account })
		})},
	{name: "credits only mints", unmet: balance, change: balanceFrom(func(_ *student, account any, earlier []object) []object {
		return slices.DeleteFunc(earlier, func(r object) bool { return r["receiver"] == account && r["sender"] != zeros })
	})},
	{name: "keeps the last receipt", unmet: balance, change: balanceFrom(func(_ *student, account any, earlier []object) []object {
		slices.Reverse(earlier)
		receipts := 0
		return slices.DeleteFunc(earlier, func(r object) bool {
			receipts += count(r["receiver"] == account)
			return r["receiver"] == account && receipts > 1
		})
	})},
	{name: "counts dropped records", unmet: balance, blocked: extra, change: func(s *student) {
		var dropped []object
		correct := s.canPay
		s.canPay = func(r object, earlier []object) bool {
			ok := correct(r, slices.Concat(earlier, dropped))
			if !ok {
				dropped = append(dropped, r)
			}
			return ok
		}
	}},
	{name: "status 500 for an overdraft", unmet: overdraft, blocked: "balance", change: func(s *student) {
		rejectOverdrafts(s)
		replacing("merge", "400", "500")(s)
	}},
	{name: "status 400 for all payments", unmet: pay, blocked: "balance", change: func(s *student) {
		s.accept = func(records []object) int {
			s.pool = append(s.pool, records...)
			return map[bool]int{true: 202, false: 400}[records[0]["sender"] == zeros]
		}
	}},
	{name: "defers a double spend", unmet: extra, change: func(s *student) {
		canPay := s.canPay
		s.canPay = func(r object, earlier []object) bool {
			ok := canPay(r, earlier)
			if !ok && amount(r) == doubleAmount && canPay(r, s.history()) {
				s.pool = append(s.pool, r)
			}
			return ok
		}
	}},
	{name: "without the extra", unmet: extra,
		change: balanceFrom(func(s *student, _ any, _ []object) []object { return s.history() })},
}
