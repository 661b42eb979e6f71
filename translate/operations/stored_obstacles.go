package operations

import (
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ledgerObstacles are the obstacles in one ledger, with what identifies the logs for which they hold.
type ledgerObstacles struct {
	flow           string
	source, target planner.SeenLog
	obstacles      []snapshot.StoredObstacle

	targetOnly  []int64
	unexplained ledger.Ranges
	// consumedBelow has, for each group with an entry, the target offset below which the file says that it needs no record.
	consumedBelow map[string]int64
}

func (l *ledgerObstacles) obstacleAt(offset int64) snapshot.StoredObstacle {
	o := snapshot.StoredObstacle{Topic: l.source.Topic, Partition: l.source.Partition, Offset: offset}
	o.IsCertain = slices.Contains(l.targetOnly, offset)
	for group, below := range l.consumedBelow {
		if below > offset {
			o.ConsumedBy = append(o.ConsumedBy, group)
		}
	}
	slices.Sort(o.ConsumedBy)
	return o
}

// ignoredTopicsOf returns the source topics that were translated with --ignore-target-only, for all of their groups.
func ignoredTopicsOf(s *statefile.State) map[string]bool {
	isIgnored, isHeld := map[string]bool{}, map[string]bool{}
	for _, e := range s.Positions {
		isIgnored[e.Topic] = isIgnored[e.Topic] || e.Assumptions&proof.AssumeOtherProducersNotNeeded != 0
		isHeld[e.Topic] = isHeld[e.Topic] || e.Obstacle == proof.Unaccounted
	}
	maps.DeleteFunc(isIgnored, func(topic string, wasIgnored bool) bool { return !wasIgnored || isHeld[topic] })
	return isIgnored
}

// obstaclesOfState leaves out the topics that were translated with --ignore-target-only.
func obstaclesOfState(s *statefile.State) (out []ledgerObstacles) {
	entries, isIgnored := map[kafka.TopicPartition][]*statefile.Entry{}, ignoredTopicsOf(s)
	for i, e := range s.Positions {
		target := kafka.TopicPartition{Topic: e.TargetTopic, Partition: e.Partition}
		entries[target] = append(entries[target], &s.Positions[i])
	}
	for _, l := range slices.Concat(s.Ledgers, ledgersOfHeldEntries(s)) {
		if l.IsFailback || isIgnored[l.Topic] {
			continue
		}
		source := planner.SeenLog{TopicPartition: kafka.TopicPartition{Topic: l.Topic, Partition: l.Partition}, LogMark: l.Source}
		target := planner.SeenLog{TopicPartition: kafka.TopicPartition{Topic: l.TargetTopic, Partition: l.Partition}, LogMark: l.Target}
		found := ledgerObstacles{flow: s.Flow, source: source, target: target}
		if found.fill(l, entries[target.TopicPartition]); len(found.obstacles) > 0 {
			out = append(out, found)
		}
	}
	return out
}

// ledgersOfHeldEntries returns an empty ledger for each partition that has a held entry, but no ledger. Earlier releases
// stored none without topic ids.
func ledgersOfHeldEntries(s *statefile.State) (out []statefile.Ledger) {
	hasLedger := lists.SetOf(s.Ledgers, func(l statefile.Ledger) statefile.LedgerKey { return l.LedgerKey })
	for _, e := range s.Positions {
		if e.Obstacle != proof.Unaccounted || hasLedger[e.LedgerKey()] {
			continue
		}
		l := statefile.Ledger{LedgerKey: e.LedgerKey()}
		l.Target.LogVersion = statefile.LogVersion{TopicID: e.TargetTopicID, Epoch: kafka.NoLeaderEpoch}
		if ends := s.Index().Ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}]; ends.TargetEpoch != nil {
			l.Target.Epoch, l.Target.End = *ends.TargetEpoch, ends.Target
		}
		l.Source.TopicID = e.TopicID
		out, hasLedger[l.LedgerKey] = append(out, l), true
	}
	return out
}

// fill takes the obstacles from a ledger, and adds the offsets at which the partition's entries are held for a reason that it lacks.
func (l *ledgerObstacles) fill(stored statefile.Ledger, entries []*statefile.Entry) {
	content, _ := stored.Unpack() // statefile.Read has refused a ledger for which this fails
	l.targetOnly, l.unexplained, l.consumedBelow = stored.TargetOnly, content.Unexplained, map[string]int64{}
	offsets := slices.Concat(l.targetOnly, l.unexplained.Edges())
	for _, e := range entries {
		if e.TargetTopicID != stored.Target.TopicID {
			continue
		}
		l.consumedBelow[e.Group] = max(l.consumedBelow[e.Group], e.ConsumedOnTarget(), stored.Consumed.Of(e.Group))
		if e.Obstacle == proof.Unaccounted && e.Target >= 0 {
			offsets = append(offsets, e.Target)
		}
	}
	slices.Sort(offsets)
	for _, offset := range slices.Compact(offsets) {
		l.obstacles = append(l.obstacles, l.obstacleAt(offset))
	}
}

// validObstacles returns the file's obstacles for a flow, unless a topic was recreated or the record was truncated. If
// that cannot be checked, they stay, but are not certain.
func (p *ProofFile) validObstacles(ctx context.Context, s *session.Session, f *flow.Flow) (valid []snapshot.StoredObstacle) {
	var own []ledgerObstacles
	logs := map[planner.SeenLog]statefile.LogVersion{}
	for _, l := range p.obstacles {
		sourceID := f.Src.TopicID(l.source.Topic)
		isSameSource := sourceID == "" || l.source.TopicID == "" || sourceID == l.source.TopicID
		isSameTarget := f.ResolveGroupPartition("", l.source.Topic, l.source.Partition).TargetTopicName == l.target.Topic
		if l.flow == f.Name() && isSameSource && isSameTarget {
			own, logs[l.target] = append(own, l), planner.LogVersionIn(f.Dst, l.target.TopicPartition)
		}
	}
	intact := checkLogs(ctx, s, f.Target, logs)
	for _, l := range own {
		intactBelow, isChecked := intact[l.target]
		for _, o := range l.obstacles {
			if o.IsCertain = o.IsCertain && isChecked; !isChecked || o.Offset < intactBelow {
				valid = append(valid, o)
			}
		}
	}
	return valid
}
