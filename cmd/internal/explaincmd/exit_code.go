package explaincmd

import (
	"fmt"
	"strconv"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var exitCodeQuestion = lazy.MustCompile(`(?i)^\W*exit(?:ed|s)?(?: with)?(?:[ _-]?(?:codes?|status))?[ :=]*(\d*)\W*$`)

// askedExitCode recognizes words such as "exit 3" or "exit code 3". The code is "" if they ask about all exit codes.
func askedExitCode(words string) (code string, ok bool) {
	m := exitCodeQuestion.FindStringSubmatch(words)
	if m == nil {
		return "", false
	}
	return m[1], true
}

func explainExitCode(s *term.Streams, code string) error {
	p := &markdownPrinter{screen: s.OutScreen()}
	for _, m := range exit.Meanings {
		if code == "" || code == strconv.Itoa(m.Code) {
			p.line(p.screen.ApplyStyle(term.StyleBold, fmt.Sprintf("exit %d", m.Code)))
			p.text(m.Text, 2)
		}
	}
	if len(p.lines) == 0 {
		return problem.Usagef("mm2doctor has no exit code %.20s; see mm2doctor explain exit codes", code)
	}
	_, err := fmt.Fprint(s.Out, p.String())
	return err
}
