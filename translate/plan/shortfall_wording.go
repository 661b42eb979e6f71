package plan

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

const (
	maxNamesOfShortfalls = 3
	maxIgnoreEntries     = 6
)

// Summary says in a clause what the groups would not get, such as "billing would lack refunds".
func (all Shortfalls) Summary() string {
	var clauses []string
	if unset := all.WholeGroups(); len(unset) > 0 {
		clauses = append(clauses, unset.groupList()+" would have no offsets")
	}
	if lacked := all.WholeTopics(); len(lacked) > 0 {
		clauses = append(clauses, lacked.groupList()+" would lack "+lacked.topicList())
	}
	if lost := all.LostRecords(); len(lost) > 0 {
		clauses = append(clauses, lost.groupList()+" would miss records of "+lost.topicList())
	}
	return strings.Join(clauses, ", and ")
}

// Cause explains shortfalls of one kind; see ByKind.
func (all Shortfalls) Cause(direction mm2.FlowID) string {
	if all[0].IsWholeGroup() {
		return fmt.Sprintf("the offsets of %s on %s were not saved, and MirrorMaker 2 writes no checkpoints for share and streams groups",
			all.groupList(), direction.Source)
	}
	if all[0].IsWholeTopic() {
		return fmt.Sprintf("replication to %s leaves out %s, consumed on %s by %s",
			direction.Target, all.topicList(), direction.Source, all.groupList())
	}
	return fmt.Sprintf("%s lacks records of %s that %s still has, and that %s did not consume there",
		direction.Target, all.topicList(), direction.Source, all.groupList())
}

// Fix gives the step that ends shortfalls of one kind, and the line that accepts them.
func (all Shortfalls) Fix(direction mm2.FlowID, o Options) string {
	if all[0].IsWholeGroup() {
		return fmt.Sprintf("choose where %s should start on %s (mm2doctor explain 219 shows how). %s",
			all.groupList(), direction.Target, all.IgnoreAdvice(direction))
	}
	if all[0].IsWholeTopic() {
		hint := "mm2doctor diagnose --topic " + finding.ShellQuote(all[0].Topic) + " shows how"
		if o.ByContent { // there may be no MirrorMaker 2 to diagnose
			hint = "or name the target topic with --topic-map"
		}
		return fmt.Sprintf("replicate %s (%s), and translate again. %s", all.topicList(), hint, all.IgnoreAdvice(direction))
	}
	return fmt.Sprintf("let %s consume past these records on %s (mm2doctor compare lists them), and translate again. %s",
		all.groupList(), direction.Source, all.IgnoreAdvice(direction))
}

// IgnoreAdvice gives the line that accepts the shortfalls. If there are too many to name each group, an entry stands for all groups
// of a topic.
func (all Shortfalls) IgnoreAdvice(direction mm2.FlowID) string {
	named := all
	if len(named) > maxIgnoreEntries {
		named = all.forAllGroups()
	}
	var entries []finding.IgnoreEntry
	for _, s := range named[:min(len(named), maxIgnoreEntries)] {
		entries = append(entries, s.ignoreEntry(direction))
	}
	advice := fmt.Sprintf("To accept what %s lacks, add this to .mm2doctor.yaml: %s", direction.Target, finding.IgnoreLine(entries...))
	if more := len(named) - len(entries); more > 0 {
		advice += fmt.Sprintf(". The next run gives the line for %s more", finding.FormatCount(more))
	}
	return advice
}

// forAllGroups merges the shortfalls of each code and topic.
func (all Shortfalls) forAllGroups() (merged Shortfalls) {
	type key struct {
		code  finding.Code
		topic string
	}
	indexes := map[key]int{}
	for _, s := range all {
		i, isKnown := indexes[key{s.Code, s.Topic}]
		if !isKnown {
			indexes[key{s.Code, s.Topic}], merged = len(merged), append(merged, s)
			continue
		}
		merged[i].Group, merged[i].OccurredMs = "*", LaterLoss(merged[i].OccurredMs, s.OccurredMs)
	}
	return merged
}

func (s Shortfall) ignoreEntry(direction mm2.FlowID) finding.IgnoreEntry {
	reason := "accepted-loss"
	if s.IsWholeTopic() || s.IsWholeGroup() {
		reason = "not-needed"
	}
	return finding.IgnoreEntry{
		Rule: s.Code.String(), Flow: direction.String(), Group: s.Group, Topic: s.Topic, OccurredMs: s.OccurredMs, Reason: reason,
	}
}

func (all Shortfalls) groupList() string {
	return flow.JoinTruncated(all.Groups(), maxNamesOfShortfalls)
}

func (all Shortfalls) topicList() string {
	return flow.JoinTruncated(all.Topics(), maxNamesOfShortfalls)
}
