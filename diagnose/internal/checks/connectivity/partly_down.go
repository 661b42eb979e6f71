package connectivity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var partlyDown = check.Check{
	Code:        codes.ClusterUnreachable,
	Granularity: finding.PerCluster,
}.OnSubject(findOutage)

func findOutage(model *flow.Model, s flow.CheckSubject) check.Problem {
	if outage := model.OutageOf(s.Cluster); outage != nil {
		return partlyDownCluster{s.Cluster, outage}
	}
	return nil
}

type partlyDownCluster struct {
	cluster *flow.Cluster
	*flow.Outage
}

func (p partlyDownCluster) Finding() *finding.Finding {
	fd := &finding.Finding{
		Slug:        slugs.ClusterPartlyDown,
		Kind:        p.cluster.Alias, // two clusters must not share one title
		Title:       p.Headline(p.cluster.Alias),
		Cause:       p.describeBrokers(),
		Consequence: p.describeImpact(),
	}
	fd.Confirm(apiVersionsCommand(p.cluster, "which brokers answer Kafka's own client"))
	return fd
}

func (p partlyDownCluster) describeBrokers() string {
	var silent, parts []string
	for _, b := range p.Silent {
		silent = append(silent, fmt.Sprintf("broker %d (%s:%d)", b.ID, b.Host, b.Port))
	}
	if len(silent) > 0 {
		parts = append(parts, "no answer from "+flow.JoinTruncated(silent, 3))
	}
	if offline := p.Brokers - p.Answering - len(silent); offline > 0 {
		parts = append(parts, fmt.Sprintf("%s no longer lists %s", p.cluster.Alias, finding.CountWithNoun(offline, "broker")))
	}
	return strings.Join(parts, "; ")
}

func (p partlyDownCluster) describeImpact() string {
	var sentences []string
	if p.UnreadablePartitions > 0 {
		sentences = append(sentences, finding.CountWithNoun(p.UnreadablePartitions, "partition")+" cannot be read.")
	}
	if p.UnwritablePartitions > 0 {
		sentences = append(sentences, fmt.Sprintf("Writes with acks=all fail in at least %s, for lack of in-sync replicas.",
			finding.CountWithNoun(p.UnwritablePartitions, "partition")))
	}
	if len(p.UnreadGroups) > 0 {
		sentences = append(sentences, "The committed offsets of "+flow.JoinTruncated(p.UnreadGroups, 5)+" are unknown.")
	}
	if p.cluster.ListGroupsError() != nil {
		sentences = append(sentences, "The list of groups may be incomplete.")
	}
	return strings.Join(sentences, " ")
}

func (p partlyDownCluster) Fixes(m check.MergedFinding) []repair.Fix {
	text := "Bring the brokers back."
	if mayBeNetworkFault := p.Answering+len(p.Silent) == p.Brokers; mayBeNetworkFault {
		text += " If they are running, make their addresses reachable from here, or map them with --resolve."
	}
	return append(repair.KafkaFix(text, 0), lostSourceFixes(m.Model, p.cluster)...)
}

// describeSavedGroups says what the state file would give to a failover, or returns "" if none was read.
func describeSavedGroups(f *flow.Flow) string {
	saved := f.SavedGroups
	if len(saved.IDs) == 0 {
		return ""
	}
	text := fmt.Sprintf("The state file has offsets for %s, the oldest from %s ago.",
		finding.CountWithNoun(len(saved.IDs), "group"), finding.FormatAge(max(0, f.Model.Snap.TakenAt-saved.ConfirmedAt)))

	// An unread group may be one that only the target has, so it counts only if it has a checkpoint.
	var known []string
	for _, row := range f.GroupPartitions {
		if row.Part >= 0 && row.KnownToPassCheckpointFilters() {
			known = append(known, row.Group)
		}
	}
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		if flow.LookupGroup(f.Src, c.Group).Unknown() {
			known = append(known, c.Group)
		}
	}
	slices.Sort(known)
	if lacking := slices.DeleteFunc(slices.Compact(known), saved.Has); len(lacking) > 0 {
		text += " It has none for " + flow.JoinTruncated(lacking, 5) + "."
	}
	return text
}
