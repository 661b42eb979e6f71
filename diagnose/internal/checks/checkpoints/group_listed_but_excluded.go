package checkpoints

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var listedButExcluded = check.Check{
	Code:          codes.GroupFilteredOut,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findListedButExcludedGroups)

// findListedButExcludedGroups reports the groups that `groups` asks for by name, and groups.exclude removes again. That is
// also how a move is finished, and how a two-way pair syncs each group in one direction, so those groups are left out.
func findListedButExcludedGroups(f *flow.Flow) check.Problem {
	if f.SelectedByFlag.Groups { // findFilteredGroups reports an error
		return nil
	}
	var ids []string
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		if !isListedButExcluded(f, g.ID) || !consumesReplicatedTopic(f, g) || ignoresExclusion(f, g.ID) {
			continue
		}
		belongsOnTarget := standing.GroupOf(f, g.ID).Home.Includes(standing.OnTarget) || mayLiveOnTarget(f, g.ID)
		isReportedAsStopped := !f.SelectedByFlag.Topics && isStoppedByFilter(f, g)
		if !belongsOnTarget && !isReportedAsStopped {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return listedGroups{excludedGroups{f, sorted.Set(ids)}}
}

var listedNamesCache flow.Cache[map[string]bool]

func isListedButExcluded(f *flow.Flow, group string) bool {
	d := f.GroupFilterDecision(group)
	return d.Excluded && listedNamesCache.PerFlow(f.DecidingConnector(flow.CheckpointConnectorClass, d), listedNames)[group]
}

// listedNames returns the entries of `groups`, without the escapes and anchors that a name may have as a regular expression.
func listedNames(f *flow.Flow) map[string]bool {
	names, setting := map[string]bool{}, f.Setting(flow.CheckpointConnectorClass, mm2.KeyGroups).OrZero()
	for _, pattern := range mm2.SplitList(strings.ReplaceAll(setting.Value, "|", ",")) {
		names[strings.ReplaceAll(strings.Trim(pattern, "^$()"), `\`, "")] = true
	}
	return names
}

type listedGroups struct{ excluded excludedGroups }

func (p listedGroups) Finding() *finding.Finding {
	fd := p.excluded.Finding()
	fd.Title, fd.Kind, fd.Severity = "The {group} {is|are} listed by name, but excluded", "listed but excluded", finding.Warning
	fd.Cause = "`groups` lists the group by name, but " + fd.Cause + ". Exclusions take precedence"
	fd.Consequence += " If that is intended, its name does not belong in `groups`."
	return fd
}

func (p listedGroups) Fixes(m check.MergedFinding) []repair.Fix { return p.excluded.Fixes(m) }
