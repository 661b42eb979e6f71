package write

import (
	"context"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// AgainIfLowered applies the plan again to the groups whose offsets a group offset sync has lowered (see
// finish.maySyncUndoWrite), and reports whether it tried. It tries once for each group, and only in the run that wrote the
// offsets. It returns no error: after a failure the offsets still differ from the plan, which is then recorded as an
// incident.
func AgainIfLowered(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	p *plan.Plan, v verify.Result, known []string,
) (hasTried bool) {
	changed, _ := verify.ChangedOffsets(s, rec, p, v, known)
	var lowered []string
	for _, g := range v.Groups {
		wasLowered := slices.ContainsFunc(g.Partitions, func(partition apply.PartitionVerification) bool {
			return partition.Verdict == apply.VerdictOverwrittenByMM2 && verify.IsBelowPlan(partition)
		})
		if wasLowered && sorted.Contains(changed, g.Group) && !sorted.Contains(rec.Rewritten, g.Group) {
			lowered = append(lowered, g.Group)
		}
	}

	if len(lowered) == 0 || !rec.IsWriter || rec.Move.IsDrill() {
		return false
	}
	rec.Rewritten = sorted.Set(append(rec.Rewritten, lowered...))
	result, _ := commit(ctx, in, s, rec, opts, p.OnlyGroups(lowered), func(string, plan.Cluster) error { return nil })
	if result == nil || result.Outcome == nil {
		return true
	}

	var written []string
	for _, g := range result.Outcome.Groups {
		if g.State == apply.StateWritten {
			written = append(written, g.Group)
		}
	}
	if len(written) > 0 {
		rec.Move.Notes = append(rec.Move.Notes, "MirrorMaker 2 lowered offsets just after the write; "+
			"they were written again while these groups had no members: "+strings.Join(written, ", "))
		rec.Report(cutover.Event{Kind: cutover.EventRewritten, Groups: written})
	}
	return true
}
