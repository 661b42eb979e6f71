package begin

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestMoveYieldsToAWaveThatTookItsGroupDuringTheCheck(t *testing.T) {
	s, rec := runOf(testwaves.Of("w", testwaves.Pending, "billing"))
	rec.Store.Dir, rec.Move = t.TempDir(), nil
	in := read.New(&request.Request{Session: &session.Session{}, Planning: operations.Options{Ledgers: &fetch.Ledgers{}}})
	must(t, rec.Store.Save(testwaves.Of("faster", testwaves.Pending, "billing")))
	err := storeNewMove(t.Context(), in, s, rec, s.Wave.LastMove(), &check.Result{Plan: &plan.Plan{}})
	if !isRefusal(err) || !s.Wave.LastMove().IsGivenUp() {
		t.Error(err)
	}
}

func TestInterruptedMoveIsCheckedAgainAfterAChange(t *testing.T) {
	for name, change := range map[string]func(*situation.Situation, *history.Move){
		"unchanged": func(*situation.Situation, *history.Move) {},
		"old check": func(_ *situation.Situation, m *history.Move) {
			m.Times.Checked = testwaves.Now().Add(-61 * time.Minute)
		},
		"source lost":    func(s *situation.Situation, _ *history.Move) { s.From.Lost = true },
		"fewer groups":   func(s *situation.Situation, _ *history.Move) { s.OwnGroups = nil },
		"new selection":  func(s *situation.Situation, _ *history.Move) { s.HasNewSelection = true },
		"producers stay": func(s *situation.Situation, _ *history.Move) { s.Wave.IsConsumersOnly = true },
	} {
		s, rec := runOf(testwaves.Of("w", testwaves.Pending, "billing"))
		s.OwnGroups = words("billing")
		if change(s, rec.Move); needsCheck(s, rec) == (name == "unchanged") {
			t.Error(name)
		}
	}
}

func TestInterruptedMoveLosesTheGroupsOfALaterFailover(t *testing.T) {
	s, rec := runOf(testwaves.Of("w", testwaves.Pending, "billing"), testwaves.Of("failover", testwaves.Written, "billing"))
	_, err := FindNextMove(t.Context(), &read.Reader{}, s, rec, request.RunOptions{})
	if err != nil || len(s.OwnGroups) > 0 || s.History.IsUnderWay(rec.Move) {
		t.Error(s.OwnGroups, err)
	}
}
