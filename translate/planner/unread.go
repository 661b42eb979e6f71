package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	megabyte = 1 << 20
	gigabyte = 1 << 30
)

// BudgetUse says how much of a read budget was used, and which of its limits was too low.
type BudgetUse struct {
	SpentBytes, MaxBytes int64
	// IsTimeShort is set if the time ran out, or a quota made the reading too slow for it.
	IsTimeShort bool
}

// reportUnread adds a caveat if offsets rest on assumptions, or were lowered, where the read budget (--read-budget) did
// not cover all records. The caveat lists the topics, and suggests a budget that should suffice.
func (d *Draft) reportUnread(answers []TranslationResult) {
	unread := map[kafka.TopicPartition]int64{} // the groups of a partition share its ranges
	var offsets int
	var budget BudgetUse
	for x := range d.rows {
		t := x.answerIn(answers)
		isInDoubt := x.row.Level == proof.Assumed || x.row.Obstacle != nil
		wasCutShort := t.UnreadBytes > 0 || t.OverBudget && !t.hasRecordMatch()
		if isInDoubt && wasCutShort {
			unread[x.From.TopicPartition] = max(unread[x.From.TopicPartition], t.UnreadBytes)
			if offsets++; t.Budget.SpentBytes >= budget.SpentBytes {
				budget = t.Budget
			}
		}
	}
	if offsets == 0 {
		return
	}

	// The budget must cover what was read and what was not. A topic of unknown size counts as one gigabyte.
	subjects, needed := unreadByTopic(unread), budget.SpentBytes
	for _, s := range subjects {
		needed += cmp.Or(s.Bytes, gigabyte)
	}
	// Searches that the budget has cut short read more too. A wide margin costs nothing, since the budget is only a limit.
	needed = 4*needed + int64(len(unread))*megabyte
	d.addCaveat(unreadRangesCaveat(subjects, offsets, max(needed, budget.MaxBytes), budget.IsTimeShort))
}

// unreadByTopic sums up the unread bytes of each topic, the largest first.
func unreadByTopic(unread map[kafka.TopicPartition]int64) (subjects []plan.CaveatSubject) {
	for _, tp := range slices.SortedFunc(maps.Keys(unread), kafka.TopicPartition.Compare) {
		if n := len(subjects); n == 0 || subjects[n-1].Topic != tp.Topic {
			subjects = append(subjects, plan.CaveatSubject{Topic: tp.Topic})
		}
		s := &subjects[len(subjects)-1]
		s.Partitions, s.Bytes = append(s.Partitions, tp.Partition), s.Bytes+unread[tp]
	}
	slices.SortStableFunc(subjects, func(a, b plan.CaveatSubject) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return subjects
}

// roundUpBytes formats a size as a whole number in a unit that --read-budget takes.
func roundUpBytes(n int64) string {
	if n >= gigabyte {
		return fmt.Sprint((n+gigabyte-1)/gigabyte, "GB")
	}
	return fmt.Sprint((n+megabyte-1)/megabyte, "MB")
}
