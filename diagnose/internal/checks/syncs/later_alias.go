package syncs

import (
	"fmt"
	"slices"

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

var laterAlias = check.Check{Code: codes.OffsetSyncRewound}.OnFlow(findLaterAlias)

// KindAliasReplaced marks a flow that has ended, because another one replicates its source under a new alias.
const KindAliasReplaced = "alias replaced"

// replacedFlow is a flow that the user has named by its source's earlier alias.
type replacedFlow struct {
	flow  *flow.Flow
	alias string // of the live flow
}

func findLaterAlias(f *flow.Flow) check.Problem {
	if alias := standing.LaterAliasOf(f); alias != "" {
		return replacedFlow{f, alias}
	}
	return nil
}

// standingReplicas returns the flow's target topics that have a counterpart under the live alias.
func (p replacedFlow) standingReplicas() []string {
	f, policy := p.flow, p.flow.EffectiveReplicationPolicy()
	var names []string
	for _, syncs := range f.Syncs.OrZero().Partitions {
		if !f.IsKafkaOrMM2InternalTopic(syncs.Topic) && f.Dst.Topic(policy.TargetTopicName(p.alias, syncs.Topic)) != nil {
			names = append(names, f.TargetTopicName(syncs.Topic))
		}
	}
	return slices.DeleteFunc(sorted.Set(names), func(name string) bool { return f.Dst.Topic(name) == nil })
}

func (p replacedFlow) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:     slugs.EarlierAlias,
		Severity: finding.Error,
		Kind:     KindAliasReplaced,
		Title:    fmt.Sprintf("The flow has ended, and goes on as %s->%s", p.alias, f.Target),
		Cause: fmt.Sprintf("the source's alias seems to have changed from %s to %s: the offset syncs go on, but %s has written nothing for %s",
			f.Source, p.alias, f.Name(), finding.FormatAge(f.Model.SnapshotEndMs-standing.LastTraceOnTarget(f))),
		Consequence: "After a failover, an application that still subscribes to its topics misses all newer records.",
	}
	if replicas := p.standingReplicas(); len(replicas) > 0 {
		fd.Cause += fmt.Sprintf(". No more records reach %s", flow.JoinTruncated(replicas, 3))
	}
	fd.AddEvidence("later checkpoints", mm2.CheckpointsTopic(p.alias, f.Policy.InternalSeparator))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	return fd
}

func (p replacedFlow) Fixes(check.MergedFinding) []repair.Fix {
	f, policy := p.flow, p.flow.EffectiveReplicationPolicy()
	text := fmt.Sprintf("Make the applications subscribe to %s on %s, and no longer to %s. From now on, diagnose %[4]s->%[2]s.",
		policy.TargetTopicName(p.alias, "*"), f.Target, f.TargetTopicName("*"), p.alias)
	return []repair.Fix{{Mode: mm2.ModeKafka, Text: text, NextCommand: repair.DiagnoseUnderAliasCommand(f, p.alias)}}
}
