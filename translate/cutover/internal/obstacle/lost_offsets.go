package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// LostOffsets names the groups that had committed offsets when the cutover was first checked, but lack some of
// them in plan p. A broker may expire the old offsets of a group on the new consumer protocol (KIP-848) as soon as the
// group is empty.
func LostOffsets(saved *statefile.State, savedPath string, p *plan.Plan) []cutover.Obstacle {
	type key struct {
		group, topic string
		partition    int32
	}
	planned := map[key]bool{}
	for g, r := range p.Rows() {
		if r.SourceOrigin == plan.FromCommit {
			planned[key{g.Group, r.Topic, r.Partition}] = true
		}
	}

	var groups []string
	for _, x := range saved.Positions {
		if !planned[key{x.Group, x.Topic, x.Partition}] {
			groups = append(groups, x.Group)
		}
	}
	groups = sorted.Set(groups)
	if len(groups) == 0 {
		return nil
	}

	return []cutover.Obstacle{{
		ID:           cutover.LostOffsets,
		Title:        "Groups have lost committed offsets since the check",
		Groups:       groups,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("their offsets on %q have expired or were deleted", p.From.Alias),
		Fix: advice.TextFix("The check saved the offsets. Set them with mm2doctor translate --source-lost --state %s "+
			"--group GROUP --apply, then accept this obstacle.",
			finding.ShellQuote(savedPath)),
	}}
}
