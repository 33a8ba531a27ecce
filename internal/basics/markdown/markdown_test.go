package markdown

import "testing"

func TestRelink(t *testing.T) {
	locate := func(file string) (string, bool) { return "here", file == "docs/api.md" }

	for text, want := range map[string]string{
		"[a\n`b[0]`](api.md#c)":                            "[a\n`b[0]`](here#c)",
		"[a](" + repositoryURL + "/blob/main/docs/api.md)": "[a](here)",
		"[a](../node/x.go)":                                "a (`node/x.go` in posnet's source)",
		"![a](x.png)":                                      "(a)",
		"[a](#b) [c](https://example.org)":                 "[a](#b) [c](https://example.org)",
		"`f[a](b)`\n```\nf[a](b)\n```":                     "`f[a](b)`\n```\nf[a](b)\n```",
		"`\n[a](api.md)! [b] `":                            "`\n[a](here)! [b] `",
	} {
		if got := Relink("docs/cli.md", text, locate); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestSection(t *testing.T) {
	const middle = "## B, c\n```\n# comment\n```\n### D\n"

	for anchor, want := range map[string]string{"b-c": middle, "e": "## E\n", "comment": ""} {
		if got, ok := Section("# A\n"+middle+"## E\n", anchor); got != want || ok != (want != "") {
			t.Errorf("#%s is %q, %v, want %q", anchor, got, ok, want)
		}
	}
}
