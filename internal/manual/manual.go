// Package manual looks up and searches the Markdown documentation shown by "mm2doctor explain": one page per finding code, plus the guides. It
// contains no diagnosis logic and no Kafka client.
package manual

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/docs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

const (
	prefix = "MM2D-"
	dir    = "codes/"
)

// FindingPage returns the Markdown page for a finding code and whether it exists. It accepts "MM2D-302", "mm2d-302", "302", "MM2D-601/KAFKA-15905"
// or any slug of the code.
func FindingPage(code string) (string, bool) {
	want := strings.ToUpper(strings.TrimSpace(code))
	want, _, _ = strings.Cut(want, "/")
	number := want
	if rest, ok := strings.CutPrefix(want, strings.TrimSuffix(prefix, "-")); ok && strings.Trim(rest, "-_ ") != "" {
		number = strings.TrimLeft(rest, "-_ ") // accepts MM2D302 and "MM2D 302"
	}
	if n, err := strconv.ParseUint(number, 10, 16); err == nil {
		return read(fmt.Sprintf("%s%s%03d.md", dir, prefix, n))
	}
	return findPageBySlug(strings.ToLower(want))
}

// findPageBySlug finds the page for a slug. Titles are searched first, because related pages may mention the slug too.
func findPageBySlug(slug string) (string, bool) {
	if slug == "" {
		return "", false
	}
	for _, c := range FindingCodes() {
		p, _ := FindingPage(c)
		if title, _, _ := strings.Cut(p, "\n"); strings.HasSuffix(title, " "+slug) {
			return p, true
		}
	}
	for _, c := range FindingCodes() {
		if p, _ := FindingPage(c); strings.Contains(p, "\n- `"+slug+"`:") {
			return p, true
		}
	}
	return "", false
}

// FindingCodes lists the codes that have a page, ascending, in the form "MM2D-302".
func FindingCodes() []string {
	entries, err := docs.Pages.ReadDir(strings.TrimSuffix(dir, "/"))
	if err != nil {
		return nil // cannot happen: the directory is compiled in
	}
	codes := lists.Map(entries, func(e fs.DirEntry) string { return strings.TrimSuffix(e.Name(), ".md") })
	slices.Sort(codes)
	return codes
}

// read returns a page as its readers see it, without the symptoms for the search.
func read(path string) (string, bool) {
	file, err := docs.Pages.ReadFile(path)
	page, _, _ := strings.Cut(string(file), symptomsStart)
	return page, err == nil
}

// FindingPagesText returns the pages of all codes as one text.
func FindingPagesText() string {
	var all strings.Builder
	codes, _ := fs.Glob(docs.Pages, dir+"*.md") // Glob fails only on a malformed pattern
	for _, name := range codes {
		page, _ := read(name)
		all.WriteString(page)
	}
	return all.String()
}

// MarkdownSection returns the text under a second-level heading of a page, or "" if there is no such heading.
func MarkdownSection(page, heading string) string {
	_, body, _ := strings.Cut(page, "\n## "+heading+"\n")
	body, _, _ = strings.Cut(body, "\n## ")
	return strings.Trim(body, "\n")
}

// FirstParagraph returns the paragraph that follows a page's title, on one line.
func FirstParagraph(page string) string {
	_, rest, _ := strings.Cut(page, "\n\n")
	first, _, _ := strings.Cut(rest, "\n\n")
	return strings.Join(strings.Fields(first), " ")
}

// Heading returns the first line of a page, without its "#".
func Heading(page string) string {
	first, _, _ := strings.Cut(page, "\n")
	return strings.TrimPrefix(first, "# ")
}
