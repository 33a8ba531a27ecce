// Package markdown adapts the pages of the manual to readers who lack the repository.
package markdown

import (
	"path"
	"regexp"
	"strings"
)

// repositoryURL begins the links of pages that are also read outside of the repository.
const repositoryURL = "https://github.com/posnet/posnet"

// The first alternatives of these patterns consume code, which can look like a link or a heading.
var (
	codeOrLink    = regexp.MustCompile("(?s:```.*?```)|`[^`\n]*`|(!?)\\[((?:`[^`\n]*`|[^][`])*)\\]\\(([^)\\s]+)\\)")
	codeOrHeading = regexp.MustCompile("(?s:```.*?```)|(?m:^(#+) (.+)$)")
)

var punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

// Relink rewrites the links of a page to the files of the repository. page and file are paths from its root.
// locate returns where the reader finds a file. A link to a file that the reader lacks becomes text that names the file.
func Relink(page, text string, locate func(file string) (target string, ok bool)) string {
	return codeOrLink.ReplaceAllStringFunc(text, func(match string) string {
		parts := codeOrLink.FindStringSubmatch(match)
		imageMark, label := parts[1], parts[2]
		address, _, _ := strings.Cut(parts[3], "#")
		anchor := parts[3][len(address):]

		file, isOwn := resolve(page, address)
		if !isOwn {
			return match
		}
		if target, ok := locate(file); ok {
			return imageMark + "[" + label + "](" + target + anchor + ")"
		}

		switch {
		case imageMark != "":
			return "(" + label + ")"
		case strings.HasSuffix(page, ".zh-CN.md"):
			return label + "（posnet 源代码中的 `" + file + "`）"
		case strings.Trim(label, "`") == file:
			return label + " (in posnet's source)"
		}
		return label + " (`" + file + "` in posnet's source)"
	})
}

// resolve returns the file of the repository at an address, unless that is the page itself or another site.
func resolve(page, address string) (file string, ok bool) {
	if address == repositoryURL {
		return "docs/README.md", true
	}
	if file, ok := strings.CutPrefix(address, repositoryURL+"/blob/main/"); ok {
		return file, true
	}

	return path.Join(path.Dir(page), address), address != "" && !strings.Contains(address, ":")
}

// Section returns the first heading with an anchor, and its text with all subsections.
func Section(text, anchor string) (section string, ok bool) {
	var start, level int

	for _, match := range codeOrHeading.FindAllStringSubmatchIndex(text, -1) {
		if isCode := match[2] < 0; isCode {
			continue
		}

		marks, title := text[match[2]:match[3]], text[match[4]:match[5]]
		if ok && len(marks) <= level {
			return text[start:match[0]], true
		}
		if !ok && Anchor(title) == anchor {
			start, level, ok = match[0], len(marks), true
		}
	}

	if !ok {
		return "", false
	}
	return text[start:], true
}

// Anchor returns the anchor that GitHub and the site give to a heading.
func Anchor(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}
