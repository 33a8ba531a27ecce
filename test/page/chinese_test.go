package page_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
)

var (
	latinWord = regexp.MustCompile(`[A-Za-z]{2,}`)

	// untranslated matches what is the same in all languages.
	untranslated = regexp.MustCompile(`\{\w+\}|\b(` + strings.Join([]string{
		`alice|bob|carol|dave|dev\d+|quickstart|classroom|staking|forged|\w+\.test|test|one-way`, // names in the tests
		`API|HTTP|ID|JSON|CSV|UUID|VRF|WebSocket|curl|POSIX|Go|JavaScript|Node|English`,
		`[0-9a-f]{4,}|spec\.[\w.]+|\w+\.json|posnet \w+`,
	}, "|") + `)\b|--[a-z]+|label:|“[a-z]+”`)
)

func englishWords(text string) []string {
	return latinWord.FindAllString(untranslated.ReplaceAllString(text, " "), -1)
}

// textOf returns a pattern for one of the page's texts, with any values.
func textOf(t *testing.T, language, key string) string {
	t.Helper()

	var texts map[string]string
	if err := json.Unmarshal(read(t, "../../node/web/page/"+language+".json"), &texts); err != nil || texts[key] == "" {
		t.Fatalf("%s.json lacks %s (error: %v)", language, key, err)
	}

	return regexp.MustCompile(`\\\{\w+\\\}`).ReplaceAllString(regexp.QuoteMeta(texts[key]), `[^\n]+`)
}

func TestChineseTextsHaveNoEnglish(t *testing.T) {
	t.Parallel()

	var texts map[string]string
	if err := json.Unmarshal(read(t, "../../node/web/page/zh.json"), &texts); err != nil {
		t.Fatal(err)
	}

	for key, text := range texts {
		if words := englishWords(text); len(words) > 0 {
			t.Errorf("%s contains %q", key, words)
		}
	}
}

// checkChinese waits for a text, and checks that the page and its labels contain no English outside of code.
func (p *tab) checkChinese(pattern string) {
	p.t.Helper()
	p.awaitText(pattern)

	var text string
	p.must(`
		return [...document.body.querySelectorAll(":not(code, pre, textarea, .copy, .badge [lang=en])")]
			.filter((e) => e.checkVisibility())
			.flatMap((e) => [e.title, e.ariaLabel, e.placeholder, e.alt, ...[...e.childNodes].map((n) => n.data)])
			.join(" ");`, &text)
	if words := englishWords(text); len(words) > 0 {
		p.t.Errorf("the Chinese view with %s contains %q", pattern, words)
	}
}

// checkChineseViews visits routes other than the current one. Each has a text that shows that it has loaded.
func (p *tab) checkChineseViews(views map[string]string) {
	p.t.Helper()

	for route, pattern := range views {
		p.visit("%s", route)
		p.checkChinese(pattern)
	}
}

// visitInChinese visits the views of TestViews again, and those with errors and faults.
func (p *tab) visitInChinese(n *inprocess.Network) {
	p.t.Helper()

	p.click("中文")
	p.checkChinese("可先在此试用.*unsubscribe")

	// On a busy host, an earlier fault can expire while the page loads.
	order := message.Faults{Test: "test", Cut: []string{"dave"}, Duration: message.MaxFaultDuration}
	if _, err := n.Nodes[0].Dial().SetFaults(p.t.Context(), n.Design.Authority, order); err != nil {
		p.t.Fatal(err)
	}
	p.checkChinese("丢弃发出的消息")

	p.checkChineseViews(map[string]string{
		"":             "余额与获胜次数",
		"blocks":       "为什么？",
		"block/4":      "父区块哈希.*水龙头",
		"change/4":     "全部吻合",
		"draw/2":       "赢家一致",
		"pool":         "可打包",
		"validators":   "没有发现这样的投票",
		"join":         "心率",
		"search/无":     "未找到结果",
		"account/无":    "请检查输入",
		"record/0":     "未找到结果",
		"block/999999": "节点没有找到",
	})

	p.visit("wallet")
	p.checkChinese("已最终确定")
	p.click("来自水龙头")
	p.checkChinese("下载证明")

	until := message.Timestamp(time.Now().Add(time.Hour).UnixNano())
	for _, fault := range []string{
		"disconnect bob dave", "partition alice,bob carol", "cut dave:", "stop bob", "wipe bob", "equivocate dave",
		"withhold bob", "censor bob", "delay 1.5s", "something new",
	} {
		order.Notices = append(order.Notices, message.FaultNotice{Fault: fault, Until: until})
	}
	if _, err := n.Nodes[0].Dial().SetFaults(p.t.Context(), n.Design.Authority, order); err != nil {
		p.t.Fatal(err)
	}

	p.visit("events")
	p.checkChinese(`dave → 所有验证者.*让 dave 双重签名。\s+[^还\s].*延迟 1,500 毫秒`) // no countdown for a ban
	p.visit("")
	p.checkProjectors("faults-zh")
}
