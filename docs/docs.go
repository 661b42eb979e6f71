// Package docs embeds the manual. Package internal/manual looks up and searches its pages.
package docs

import "embed"

// Pages holds the guides, the reference, the internals, and under codes/ one page for each finding code.
//
//go:embed codes/MM2D-*.md *.md guides/*.md reference/*.md internals/*.md
var Pages embed.FS
