// Package docs embeds the pages that the command line writes.
package docs

import "embed"

// Lab has the pages of the labs in each language.
//
//go:embed lab.md lab.zh-CN.md lab2.md lab2.zh-CN.md
var Lab embed.FS

// Pages has the text of the manual, without its pictures.
//
//go:embed *.md reference/*.md compose.yaml
var Pages embed.FS
