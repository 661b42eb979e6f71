package finish

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// maySyncUndoWrite reports whether MirrorMaker 2's group offset sync may still overwrite an offset that was just
// written for an idle group. MirrorMaker 2 first reads the target offsets of all groups, and commits afterwards
// (KIP-545, 2.7). A sync that read them before the write would therefore commit its lower checkpoint.
func maySyncUndoWrite(rec *record.Recorder, opts request.RunOptions, p *plan.Plan) bool {
	isJustWritten := rec.Now().Sub(cmp.Or(rec.WrittenAt, rec.Move.Times.Written)) < opts.Quiet
	return isJustWritten && slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		moved := rec.Move.Group(g.Group)
		return moved != nil && !moved.HasRun() && g.Persistence.IsOnlyRaised()
	})
}

// narrowLateSync follows a verification, which has found whatever MirrorMaker 2 has lowered so far. The risk remains
// only for groups that have neither started nor been written again, and only while the round can still be under way.
func narrowLateSync(s *situation.Situation, rec *record.Recorder, p *plan.Plan) {
	late := rec.Move.LateSync
	if late.IsZero() {
		return
	}
	hasRoundEnded := rec.Now().Sub(cmp.Or(rec.WrittenAt, rec.Move.Times.Written)) >= late.Wait()
	wasAtRisk := lists.Set(late.Groups)
	late.LateSync = p.LateSync(func(g *plan.Group) int64 {
		moved := rec.Move.Group(g.Group)
		if hasRoundEnded || !wasAtRisk[g.TargetGroup] || moved == nil || !rec.Awaits(s, moved) || sorted.Contains(rec.Rewritten, g.Group) {
			return 0
		}
		return g.LateSyncDuplicates()
	})
	rec.Move.SetLateSync(late)
}
