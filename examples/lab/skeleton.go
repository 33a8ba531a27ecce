// Package lab embeds the file from which students start. The solution stays out of the program.
package lab

import _ "embed"

// Skeleton is the text of skeleton.py.
//
//go:embed skeleton.py
var Skeleton string
