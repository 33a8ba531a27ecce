package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	// repository is the address of files that are not part of the site.
	repository = "https://github.com/posnet/posnet/blob/main/"

	home           = "README.md"
	icon           = "node/web/page/icon.svg"
	chineseSuffix  = ".zh-CN.md"
	chineseContent = "zh-cn"
)

// page is a Markdown file of the repository that is a page of the site.
type page struct {
	source   string // path in the repository
	language string // its directory in the URL, or "" for English
	name     string // its directory in the URL, or "" for the start page
}

func (p page) url() string { return strings.TrimSuffix(path.Join("/", p.language, p.name), "/") + "/" }

func newPage(source string) page {
	p := page{source: source}
	name, chinese := strings.CutSuffix(source, chineseSuffix)
	if chinese {
		p.language = chineseContent
	}
	if name = strings.TrimSuffix(name, ".md"); name+".md" != home {
		p.name = path.Base(name)
	}
	return p
}

var (
	link     = regexp.MustCompile(`\]\(([^)#\s]*)(#[^)\s]*)?\)`)
	fence    = regexp.MustCompile("^ *```")
	title    = regexp.MustCompile(`(?m)^# (.+)\n`)
	external = regexp.MustCompile(`^[a-z]+:`)
)

// writeContent writes the pages and their pictures as Hugo reads them: with a title, an order, and
// links that are addresses of the site. The order is that of the README in each language.
func writeContent(dir string) error {
	sources, err := filepath.Glob("docs/*.md")
	if err != nil {
		return err
	}
	reference, err := filepath.Glob("docs/reference/*.md")
	if err != nil {
		return err
	}
	readmes, err := filepath.Glob("README*.md")
	if err != nil {
		return err
	}
	pages := map[string]page{} // by source
	urls := map[string]string{}
	for _, source := range slices.Concat(readmes, sources, reference) {
		p := newPage(filepath.ToSlash(source))
		if other := urls[p.url()]; other != "" {
			return fmt.Errorf("%s and %s have the same address %s", other, source, p.url())
		}
		pages[p.source], urls[p.url()] = p, source
	}

	weights := map[string]int{} // by source
	for _, readme := range readmes {
		if err := writeNavigation(dir, pages[readme], weights); err != nil {
			return err
		}
	}

	for _, p := range pages {
		if err := p.write(dir, pages, weights[p.source]); err != nil {
			return fmt.Errorf("%s: %w", p.source, err)
		}
	}
	return copyFile(icon, dir)
}

func copyFile(source, dir string) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, path.Base(source)), content, 0o644)
}

func (p page) write(dir string, pages map[string]page, weight int) error {
	raw, err := os.ReadFile(p.source)
	if err != nil {
		return err
	}
	heading := title.FindSubmatchIndex(raw)
	if heading == nil {
		return errors.New("the page has no title")
	}
	front := fmt.Sprintf("---\ntitle: %q\nweight: %d\ntype: docs\nbreadcrumbs: false\n---\n",
		raw[heading[2]:heading[3]], weight)
	text, err := p.rewriteLinks(string(raw[heading[1]:]), dir, pages)
	if err != nil {
		return err
	}
	return os.WriteFile(p.file(dir), []byte(front+text), 0o644)
}

// rewriteLinks replaces relative links outside of code blocks.
func (p page) rewriteLinks(text, dir string, pages map[string]page) (string, error) {
	var out strings.Builder
	var failed error
	inCode := false
	for line := range strings.Lines(text) {
		if fence.MatchString(line) {
			inCode = !inCode
		}
		if !inCode {
			line = link.ReplaceAllStringFunc(line, func(match string) string {
				parts := link.FindStringSubmatch(match)
				target, err := p.resolve(parts[1], dir, pages)
				failed = cmp.Or(failed, err)
				return "](" + target + parts[2] + ")"
			})
		}
		out.WriteString(line)
	}
	return out.String(), failed
}

// resolve returns the address of a link. It copies pictures to the site.
func (p page) resolve(target, dir string, pages map[string]page) (string, error) {
	if target == "" || external.MatchString(target) {
		return target, nil
	}
	source := path.Join(path.Dir(p.source), target)
	if linked, ok := pages[source]; ok {
		relative, err := filepath.Rel(p.url(), linked.url()) // the theme would change the language of an absolute one
		return filepath.ToSlash(relative) + "/", err
	}
	switch path.Ext(source) {
	case ".png", ".svg":
		return "/" + path.Base(source), copyFile(source, dir)
	}
	_, err := os.Stat(source)
	return repository + source, err
}
