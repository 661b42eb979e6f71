package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

var (
	listComment = lazy.MustCompile(`(?:\s*\\)?\s+(?:#|//).*`)
	// listElements matches a line that has only elements of a list. A colon may only precede a port.
	listElements = lazy.MustCompile(`^(?:[\s,]*[^\s,=:]+(?::\d+)?\s*(?:,|$))+$`)
)

// brokenList is a list over several lines without backslashes. Java reads each further line as a key.
type brokenList struct {
	setup *setup
	lines []confdoc.PropertyEntry
	value string // as it was meant
}

// findBrokenList joins the first entry with those that a comma links to it.
func findBrokenList(s *setup, entries []confdoc.PropertyEntry) (p brokenList, isBroken bool) {
	first := entries[0]
	value := strings.TrimSpace(listComment.ReplaceAllString(first.Value, ""))
	count := 1
	for _, e := range entries[1:] {
		line := strings.TrimSpace(listComment.ReplaceAllString(e.Raw, ""))
		isLinked := strings.HasSuffix(value, ",") || strings.HasPrefix(line, ",")
		isOtherSetting := hasSeparator(e) && strings.Contains(line, ":") && !strings.HasSuffix(first.Key, "bootstrap.servers") ||
			strings.Contains(e.Key, ".") && settingNameOf(e.Key) != ""
		if !isLinked || isOtherSetting || !listElements.MatchString(line) || secret.IsKey(e.Key) || strings.Contains(e.Key, secret.Mask) {
			break
		}
		value, count = value+" "+strings.ReplaceAll(line, `\\`, `\`), count+1
	}
	value = strings.TrimSuffix(strings.ReplaceAll(value, " ,", ","), ",")
	isPlain := !first.Duplicate && !isUnresolved(value) && !mustRedact(first.Key, value)
	return brokenList{s, entries[:count], value}, count > 1 && isPlain
}

func (p brokenList) describe() draft {
	s, rest := p.setup, p.lines[1:]
	at := s.entryLocation(p.lines[0])
	which := fmt.Sprintf("line %d", rest[0].Line)
	if len(rest) > 1 {
		which = fmt.Sprintf("lines %d to %d", rest[0].Line, rest[len(rest)-1].Line)
	}
	fixes := s.fixBy(newValue(at, p.value), "Write the list on one line, and remove %s: %s = %s", which, at.key, s.escapeValue(p.value))
	fixes[0].isGuess = true
	var ignored []string
	for _, e := range rest {
		fixes[0].changes = append(fixes[0].changes, removal(s.entryLocation(e)))
		ignored = append(ignored, printable(strings.Trim(listComment.ReplaceAllString(e.Raw, ""), ", \t")))
	}
	return draft{
		slug:     slugs.MalformedLine,
		severity: finding.Error,
		at:       at,
		about:    printable(at.key),
		cause: fmt.Sprintf(" ends on its first line, because that line does not end with a backslash. So the list lacks %s.",
			strings.Join(ignored, ", ")),
		consequence: "Java reads each further line as a key of its own, which MirrorMaker 2 ignores.",
		fixes:       fixes,
	}
}
