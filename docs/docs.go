// Package docs embeds the manual. Package internal/manual looks up and searches its pages.
package docs

import "embed"

// Pages holds the guides, and under codes/ one page for each finding code.
//
//go:embed codes/MM2D-*.md *.md
var Pages embed.FS
