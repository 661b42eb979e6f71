package explaincmd

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// maxWraps is the number of line breaks that a terminal or a mail program may have put into a pasted log line.
const maxWraps = 3

// pagesForLogLine returns the finding codes that explain a log line (with or without stack trace), best match first,
// plus notes about affected versions and known bugs.
func pagesForLogLine(text string) (pages, notes []string) {
	for _, reading := range unwrappings(text, maxWraps) {
		// A reading that leaves a word split may still match a more general message, so the narrowest answer wins.
		found, itsNotes := pagesForWholeLine(reading)
		if len(found) > 0 && (len(pages) == 0 || len(found) < len(pages)) {
			pages, notes = found, itsNotes
		}
	}
	return pages, notes
}

// unwrappings returns text as it is, then with its first line breaks undone. A break may have replaced a space or split
// a word, and the text does not show which.
func unwrappings(text string, wraps int) []string {
	readings := []string{text}
	first, rest, isWrapped := strings.Cut(text, "\n")
	if !isWrapped || wraps == 0 {
		return readings
	}
	for _, gap := range []string{" ", ""} {
		joined := strings.TrimSpace(first) + gap + strings.TrimSpace(rest)
		readings = append(readings, unwrappings(joined, wraps-1)...)
	}
	return readings
}

func pagesForWholeLine(text string) (pages, notes []string) {
	flat := strings.Join(strings.Fields(text), " ")
	line := mm2.MatchWarnOrErrorLog(flat, "")
	if line == nil {
		line = mm2.MatchBelowWarnLog(flat)
	}
	if line != nil {
		for _, code := range line.Codes {
			pages = append(pages, finding.Code(code).String())
		}
		if !line.Since.IsZero() {
			notes = append(notes, fmt.Sprintf("MirrorMaker 2 logs this line in %s and later.", line.Since))
		}
	}
	for _, hit := range bugs.MatchLog(text) {
		if bug, _ := bugs.Lookup(hit.ID); hit.IsConclusive() && line == nil {
			pages, notes = []string{"MM2D-601"}, append(notes, fmt.Sprintf("%s: %s. %s", bug.ID, bug.Title, bug.Workaround))
		}
	}
	return pages, notes
}
