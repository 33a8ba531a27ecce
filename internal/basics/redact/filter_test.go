package redact

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/shell"
)

// Only the passwords contain the letter z.
func TestNoSpellingHasPassword(t *testing.T) {
	passwords := []string{
		"z", "Zz9", `z"z\z"z`, "z'z'z", "z@z@z", "z/z//z/z", "z,z,z:z", "z z", "z?z#z", "z%20z%2Fz", "z%zz", "z<z>z", "z\x7fz\u0085z\xffz",
		"密z码z", strings.Repeat("z", 300), ":z", ":z[z", "/z", "1/z", `\z`,
	}
	values := []string{
		"http://user:%s@host:9000/ws", "user:%s@host", "ws://:%s@[::1]", "--url=http://u:%s@host", "-fuser:%s@host",
		"http://one,http://user:%s@two,http://three", "http:/user:%s@host", "http://one/a@b,user:%s@two", "https://user:%s@host/repo@v2",
		"http://john.doe:%s@host", "a.py::test[user:%s@host]", "a.py::test[http://user:%s@host]", "user:%s@host,a.py::test[bob@example.org]",
		"docker://bot:%s@registry/app@sha256:00", "bot:%s@registry/app:v1@sha256:00", "https://user:%s@host/@scope/name@1.0",
	}
	messages := map[string]func(string) string{
		"as it is":     func(v string) string { return v },
		"quoted":       func(v string) string { return fmt.Sprintf("%q", v) },
		"quoted twice": func(v string) string { return fmt.Sprintf("%q", fmt.Sprintf("%q", v)) },
		"shortened":    func(v string) string { return fmt.Sprintf("%.40q", v) },
		"its end":      func(v string) string { return v[max(0, len(v)-40):] },
		"upper case":   func(v string) string { return strings.ReplaceAll(v, "z", "Z") },
		"split":        func(v string) string { return fmt.Sprintf("%q", strings.Split(v, ",")) },
		"escaped":      printable.Escape,
		"path":         path.Clean,
		"shell":        func(v string) string { return shell.Words(v) },
		"JSON": func(v string) string {
			text, _ := json.Marshal(v)
			return string(text)
		},
	}

	for _, password := range passwords {
		for _, format := range values {
			value := fmt.Sprintf(format, password)
			f := New([]string{value}, nil)

			for name, message := range messages {
				if got := f.String(message(value)); strings.ContainsAny(got, "zZ") {
					t.Errorf("%.60q, %s: got %.100s", value, name, got)
				}
			}
		}
	}
}

func TestOnlyPasswordsAreHidden(t *testing.T) {
	for _, c := range []struct{ arg, variable, text, want string }{
		{arg: "http://me:posnet@host", text: "http://me:posnet@host: run posnet up", want: "http://me:xxxxx@host: run posnet up"},
		{arg: "https://abc@host", text: "https://abc@host abc", want: "https://xxxxx@host abc"},
		{arg: "https://Ab+/c=@host", text: "https://Ab+/c=@host", want: "https://xxxxx@host"},
		{arg: "git+https://abc@host/repo@v2", text: "https://abc@host/repo", want: "https://xxxxx@host/repo"},
		{arg: "https://me:abc@host/repo@v2", text: "abc@host/repo", want: "xxxxx@host/repo"},
		{arg: "oci://abc@host/app@sha256:00", text: "oci://abc@host/app@sha256:00", want: "oci://xxxxx@host/app@sha256:00"},
		{arg: "https://Ab+/c=@host/repo@v2", text: "https://Ab+/c=@host", want: "https://xxxxx@host"},
		{arg: "a.py::test[me:abc@host]", text: "a.py::test[me:abc@host] a.py::test_b", want: "a.py::test[me:xxxxx@host] a.py::test_b"},
		{arg: "host/?a=1&token=abc", text: "host/?a=1&token=abc", want: "host/?a=1&token=xxxxx"},
		{arg: "curl http://a:9000 http://me:abc@b", text: "http://a:9000 me:abc@b", want: "http://a:9000 me:xxxxx@b"},
		{variable: "POSNET_URLS=me:abc@a,you:def@b", text: "me:abc you:def@b", want: "me:xxxxx xxxxx@b"},
		{variable: "https_proxy=http://me:abc@proxy", text: "me:abc@proxy", want: "me:xxxxx@proxy"},
	} {
		if got := New([]string{c.arg}, []string{c.variable}).String(c.text); got != c.want {
			t.Errorf("%s%s: got %q, want %q", c.arg, c.variable, got, c.want)
		}
	}

	for _, arg := range []string{
		"label:bob@example.org", "bob@example.org", "--image=registry:5000/posnet:v1@sha256:00", `{"op":"a","data":"b@c"}`,
		"template: {annotations: {owner: bob@example.org}}", "http://host:9000/ws", "http://me:@host", "@", "",
		"http://localhost:3000/@vite/client", "http://localhost:3000/users/bob@example.org", "https://127.0.0.1:8443/@scope/name@1.0",
		"oci://host/app@v1@sha256:00", "http://localhost:3000/@scope/name@1.0",
		"git+https://host/repo@v2", "file:///home/bob@corp/app", `C:\app\node_modules\@scope\cli.js`, `--config=C:\bob@corp\a.ini`,
		"tests/test_shop.py::test_mail[bob@example.org]", "a.py::Shop::test_邮件[to bob@example.org]", "a.py::test --to bob@example.org",
	} {
		if got := New([]string{arg}, nil).String(arg); got != arg {
			t.Errorf("got %q, want %q", got, arg)
		}
	}
}

func FuzzFilter(f *testing.F) {
	f.Add("http://user:a,b@host?key=c")
	f.Fuzz(func(t *testing.T, value string) {
		New([]string{value}, nil).String(value)
	})
}

// The beginning of a token in base64 can look like the name of a host.
func TestTokenWithASlashIsHidden(t *testing.T) {
	const address = "https://ab3/CdEf9xyz@host"

	if got := New([]string{address}, nil).String(address); strings.Contains(got, "CdEf") {
		t.Errorf("got %s", got)
	}
}
