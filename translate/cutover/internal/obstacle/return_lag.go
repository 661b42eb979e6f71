package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// WithReturnLag revises the obstacles of a failback, whose plan reports records as missing while they are still being
// replicated back. If records are seen to arrive, it drops those obstacles. If replication has stalled, it reports that
// in their place, unless the operator has given up the records with --accept lag.
func WithReturnLag(s *situation.Situation, obstacles []cutover.Obstacle, p *plan.Plan, stalled []plan.LogEnd) []cutover.Obstacle {
	if givesUpRecords := len(stalled) > 0 && s.IsAccepted(cutover.AcceptLag); givesUpRecords {
		return obstacles
	}
	obstacles = ExplainByReturnLag(obstacles, p)
	if len(stalled) == 0 { // the move waits for the rest, and then checks again
		return slices.DeleteFunc(obstacles, func(o cutover.Obstacle) bool { return o.ID == cutover.AcceptLag })
	}
	if Has(obstacles, cutover.AcceptLag) {
		return obstacles
	}
	return append(obstacles, NoArrivals(s, stalled)...)
}

// ExplainByReturnLag replaces the obstacles about missing records and untranslatable offsets by one about replication
// lag. They arise in a failback while the flow that replicates records back is still starting. A plan cannot tell its
// records from ones that will never be replicated, and would advise giving them up.
func ExplainByReturnLag(obstacles []cutover.Obstacle, p *plan.Plan) []cutover.Obstacle {
	for i, o := range obstacles {
		if o.ID == codes.Untranslatable.String() {
			obstacles[i].Fix.Text = fmt.Sprintf("If the flow %s->%s has just been started, "+
				"try again in a minute or two. Otherwise: %s",
				p.From.Alias, p.To.Alias, o.Fix.Text)
		}
	}

	lag := ofplan.LagWait(p)
	rest := slices.DeleteFunc(slices.Clone(obstacles), func(o cutover.Obstacle) bool {
		return o.ID == cutover.MissingRecords || o.ID == codes.Untranslatable.String() && nameset.Overlaps(o.Topics, lag.Names)
	})
	if lag.Records == 0 || len(rest) == len(obstacles) {
		return obstacles
	}
	return append(rest, cutover.Obstacle{
		ID:     cutover.AcceptLag,
		Title:  "Records have not been replicated yet",
		Topics: lag.Names,
		Cause:  fmt.Sprintf("%s on %q only", finding.CountWithNoun(int(lag.Records), "record"), p.From.Alias),
		Fix: advice.TextFix("Make sure that MirrorMaker 2 runs, and try again. A flow needs two or three minutes to "+
			"start, and the lag grows until then. If the lag lasts longer, mm2doctor diagnose --flow %s:%s shows "+
			"why.", p.From.Alias, p.To.Alias),
	})
}
