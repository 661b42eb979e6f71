package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var earlierAlias = check.Check{Code: codes.OffsetSyncRewound}.OnFlow(findEarlierAlias)

// renamedSource is a flow whose source has had another alias. The alias is part of the target topics' names, so the flow has begun
// new topics, and those of the earlier alias stand still.
type renamedSource struct {
	flow           *flow.Flow
	alias          string
	topics, groups []string // the topics have their earlier names on the target
}

func findEarlierAlias(f *flow.Flow) check.Problem {
	if p := renamedSourceOf(f); p != nil {
		return *p
	}
	return nil
}

// MayReadEarlierAlias reports whether the group has an offset in the partition under an earlier alias of the source.
func MayReadEarlierAlias(row flow.GroupPartition) bool {
	p := renamedSourceOf(row.Flow)
	return p != nil && hasOffsetUnder(p.alias, row)
}

var renamedSourceCache flow.Cache[*renamedSource]

func renamedSourceOf(f *flow.Flow) *renamedSource {
	return renamedSourceCache.PerFlow(f, findRenamedSource)
}

// findRenamedSource needs the offset syncs, whose topic is named after the target alone, and so outlasts the change. Without their
// rewind on the target, the other topics may as well come from another region.
func findRenamedSource(f *flow.Flow) *renamedSource {
	policy := f.EffectiveReplicationPolicy()
	if !policy.PrefixesNames() || standing.ScopeOf(f.Model).IsForMove || standing.LaterAliasOf(f) != "" {
		return nil
	}
	for _, alias := range standing.UnknownFeedersOf(f) {
		p := renamedSource{flow: f, alias: alias}
		for _, row := range f.GroupPartitions {
			if syncs := row.SyncSummary().OrZero(); syncs != nil && syncs.DownstreamRewinds > 0 && hasOffsetUnder(alias, row) {
				p.topics, p.groups = append(p.topics, policy.TargetTopicName(alias, row.Topic)), append(p.groups, row.Group)
			}
		}
		if p.topics, p.groups = sorted.Set(p.topics), sorted.Set(p.groups); len(p.groups) > 0 {
			return &p
		}
	}
	return nil
}

func hasOffsetUnder(alias string, row flow.GroupPartition) bool {
	return row.Flow.Dst.CommittedOffset(row.Group, row.Flow.EffectiveReplicationPolicy().TargetTopicName(alias, row.Topic), row.Part).Known()
}

func (p renamedSource) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:     slugs.EarlierAlias,
		Severity: finding.Warning,
		Kind:     finding.KindQuestion,
		Title:    fmt.Sprintf("The topics of the earlier alias %s get no more records", p.alias),
		Cause: fmt.Sprintf("the source's alias seems to have changed from %s to %s. %s on %s, and the offsets of %s there, are no longer updated",
			p.alias, f.Source, flow.JoinTruncated(p.topics, 3), f.Target, flow.JoinTruncated(p.groups, 3)),
		Consequence: "After a failover, an application that still subscribes to those topics misses all newer records.",
	}
	fd.AddEvidence("earlier checkpoints", mm2.CheckpointsTopic(p.alias, f.Policy.InternalSeparator))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.groups[0]))
	return fd
}

func (p renamedSource) Fixes(check.MergedFinding) []repair.Fix {
	f, policy := p.flow, p.flow.EffectiveReplicationPolicy()
	line := finding.IgnoreLine(finding.IgnoreEntry{Rule: string(slugs.EarlierAlias), Flow: f.Name(), Reason: "renamed"})
	return repair.KafkaFix(fmt.Sprintf("Make the applications subscribe to %s on %s, and no longer to %s. Once all do, put this in .mm2doctor.yaml: %s.",
		policy.TargetTopicName(f.Source, "*"), f.Target, policy.TargetTopicName(p.alias, "*"), line), 0)
}
