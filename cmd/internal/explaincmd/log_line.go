package explaincmd

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
)

// pagesForLogLine returns the finding codes that explain a log line (with or without stack trace), best match first,
// plus notes about affected versions and known bugs.
func pagesForLogLine(text string) (pages, notes []string) {
	for _, reading := range logs.Unwrappings(text, logs.MaxWraps) {
		// A reading that leaves a word split may still match a more general message, so the narrowest answer wins.
		found, itsNotes := pagesForWholeLine(reading)
		if len(found) > 0 && (len(pages) == 0 || len(found) < len(pages)) {
			pages, notes = found, itsNotes
		}
	}
	return pages, notes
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
