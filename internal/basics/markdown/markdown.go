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

// WithoutLinks replaces each link and picture with its label.
func WithoutLinks(text string) string {
	return codeOrLink.ReplaceAllStringFunc(text, func(match string) string {
		if isCode := strings.HasPrefix(match, "`"); isCode {
			return match
		}
		return codeOrLink.FindStringSubmatch(match)[2]
	})
}
