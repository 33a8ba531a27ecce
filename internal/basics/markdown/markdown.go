// Package markdown adapts the pages of the manual to readers who lack the repository.
package markdown

import (
	"path"
	"regexp"
	"strings"
)

// repositoryURL begins the links of pages that are also read outside of the repository.
const repositoryURL = "https://github.com/posnet/posnet"

// fence begins and ends a block of code.
const fence = "```"

// leadingLink matches a link or picture at the beginning of a text. Its label can contain code.
var leadingLink = regexp.MustCompile("^(!?)\\[((?:`[^`\n]*`|[^][`])*)\\]\\(([^)\\s]+)\\)")

// Relink rewrites the links of a page to the files of the repository. page and file are paths from its root.
// locate returns where the reader finds a file. A link to a file that the reader lacks becomes text that names the file.
func Relink(page, text string, locate func(file string) (target string, ok bool)) string {
	return replaceLinks(text, func(match, imageMark, label, destination string) string {
		address, _, _ := strings.Cut(destination, "#")
		anchor := destination[len(address):]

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
	return replaceLinks(text, func(_, _, label, _ string) string { return label })
}

// replaceLinks replaces each link and picture outside of code. It applies the pattern only where one can begin, which is many times
// faster than a search with it.
func replaceLinks(text string, replace func(match, imageMark, label, destination string) string) string {
	var out strings.Builder

	for {
		start := strings.IndexAny(text, "`![")
		if start < 0 {
			return out.String() + text
		}
		out.WriteString(text[:start])
		text = text[start:]

		if code, ok := leadingCode(text); ok {
			out.WriteString(code)
			text = text[len(code):]
		} else if parts := leadingLink.FindStringSubmatch(text); parts != nil {
			out.WriteString(replace(parts[0], parts[1], parts[2], parts[3]))
			text = text[len(parts[0]):]
		} else {
			out.WriteByte(text[0])
			text = text[1:]
		}
	}
}

// leadingCode returns the block or span of code at the beginning of a text, with its marks. A span ends in its line.
func leadingCode(text string) (code string, ok bool) {
	for _, mark := range []string{fence, "`"} {
		rest, isOpened := strings.CutPrefix(text, mark)
		if !isOpened {
			continue
		}

		content, _, isClosed := strings.Cut(rest, mark)
		if isClosed && (mark == fence || !strings.Contains(content, "\n")) {
			return text[:len(content)+2*len(mark)], true
		}
	}
	return "", false
}
