package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var excludedSinks = check.Check{
	Code:          codes.GroupFilteredOut,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findExcludedSinks)

// findExcludedSinks asks whether the sink connectors of Kafka Connect should fail over. MirrorMaker 2 leaves their groups out by
// default, and people copy that default without having decided so.
func findExcludedSinks(f *flow.Flow) check.Problem {
	if f.SelectedByFlag.Groups || standing.ScopeOf(f.Model).IsForMove { // findFilteredGroups reports a named one
		return nil
	}
	var ids []string
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		if g := &groups[i]; isExcludedSink(f, g) && !ignoresExclusion(f, g.ID) {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return sinkGroups{excludedGroups{f, sorted.Set(ids)}}
}

// isExcludedSink is false for a sink that has stopped for good, that also runs on the target, or that has a graver finding.
func isExcludedSink(f *flow.Flow, g *snapshot.Group) bool {
	if d := f.GroupFilterDecision(g.ID); !d.Excluded || d.Pattern != mm2.SinkGroupsPattern || !g.UsesConsumerProtocol() {
		return false
	}
	isInUse := func(row flow.GroupPartition) bool {
		return f.IsReplicatedTopic(row.Topic) && (f.Src.GroupHasMembers(g.ID) || outcome.StillCommits(row))
	}
	return slices.ContainsFunc(f.SourceRowsOf(g.ID), isInUse) && !runsOnTarget(f, g.ID) && !isStoppedByFilter(f, g)
}

func runsOnTarget(f *flow.Flow, group string) bool {
	return f.Dst.GroupHasMembers(group) || standing.GroupOf(f, group).Home.Includes(standing.OnTarget)
}

type sinkGroups struct{ excluded excludedGroups }

func (p sinkGroups) Finding() *finding.Finding {
	f, fd := p.excluded.flow, p.excluded.Finding()
	fd.Severity, fd.Kind, fd.Title = finding.Warning, finding.KindQuestion, "{group} {gets|get} no offsets on {target}"
	fd.Cause = fmt.Sprintf("%s has the name of a sink connector's group, and %s", p.excluded.ids[0], fd.Cause)
	fd.Consequence = "They get no offsets on " + f.Target + ", so auto.offset.reset would decide where they start."
	return fd
}

func (p sinkGroups) Fixes(m check.MergedFinding) []repair.Fix {
	include := p.excluded.Fixes(m)
	include[0].Text = "Should the sinks fail over? Then include their groups" + repair.DeploymentPhrasesFor(m.Flow).ApplyConfigHint + "."
	accept := "If not, put this in .mm2doctor.yaml: " + finding.IgnoreLine(noFailoverEntry(m.Flow, "connect-*")) + "."
	return append(include, repair.KafkaFix(accept, 0)...)
}
