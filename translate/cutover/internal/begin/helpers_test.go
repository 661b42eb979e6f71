package begin

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func words(text string) []string { return strings.Fields(text) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func isRefusal(err error) bool { return problem.KindOf(err) == problem.WriteRefused }

// runOf returns the situation and the progress of a run that continues the move of w from a to b.
func runOf(w *history.Wave, others ...*history.Wave) (*situation.Situation, *record.Recorder) {
	s := &situation.Situation{Wave: w, History: testwaves.History(append(others, w)...)}
	s.From, s.To = w.LastMove().From, w.LastMove().To
	s.RunCommand = func(*history.Wave, ...string) string { return "" }
	return s, &record.Recorder{Now: testwaves.Now, Wave: w, Move: w.LastMove()}
}
