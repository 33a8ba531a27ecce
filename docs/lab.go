// Package docs embeds the pages that the command line writes.
package docs

import "embed"

// Lab has the page of the lab in each language.
//
//go:embed lab.md lab.zh-CN.md
var Lab embed.FS
