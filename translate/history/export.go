package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/compare"
)

// ExportedTopic records what compare --export has saved of a topic after a failover, so that this stays known without the file.
type ExportedTopic struct {
	Topic      string              `json:"topic"`
	File       string              `json:"file"`
	Time       time.Time           `json:"time,omitzero"`
	Partitions []ExportedPartition `json:"partitions"`
}

// ExportedPartition has the records of one partition that the failover has left behind. There may be none.
type ExportedPartition struct {
	Partition int32 `json:"partition"`
	// ComparedTo is the source offset below which there are no other such records. It is 0 if that is unknown.
	ComparedTo int64          `json:"comparedTo"`
	Left       loss.LeftRange `json:"left,omitzero"`
}

func (t ExportedTopic) records() int64 {
	return lists.Sum(t.Partitions, func(p ExportedPartition) int64 { return p.Left.Records.Min })
}

// summarize picks, from the records that a comparison has found only on the lost cluster, those that the failover has left
// behind. Replication may have dropped others long before, and may lag again after the failback.
func (o *outage) summarize(moved TopicMove, found compare.TopicResult) (partitions []ExportedPartition) {
	_, returned, hasReturned := o.returnOf(moved.Topic)
	lacking := rangesByPartition(found)
	for _, compared := range found.Partitions {
		p := ExportedPartition{Partition: compared.Partition}
		targetEnd, hasOthers := endOf(moved.TargetEnds, p.Partition), false
		for _, r := range lacking[p.Partition] {
			isLaterLag := hasReturned && r.Source.First >= endOf(returned.TargetEnds, p.Partition)
			switch {
			case isLaterLag:
			case r.Status == compare.NotYetReplicated, followsTargetEnd(r, targetEnd):
				p.add(r, targetEnd)
			default:
				hasOthers = true
			}
		}
		if isConclusive := !hasOthers || p.Left.Records.Min > 0; isConclusive && compared.Source != nil {
			p.ComparedTo = compared.Source.To
		}
		partitions = append(partitions, p)
	}
	return partitions
}

// rangesByPartition returns the ranges that an export has, in the order of the source log.
func rangesByPartition(t compare.TopicResult) map[int32][]compare.RecordRange {
	ranges := map[int32][]compare.RecordRange{}
	for _, r := range t.ExportedRanges() {
		ranges[r.Source.Partition] = append(ranges[r.Source.Partition], r)
	}
	return ranges
}

// resultOf returns the result of a topic among others.
func resultOf(topic string, all []compare.TopicResult) (_ compare.TopicResult, found bool) {
	if i := slices.IndexFunc(all, func(t compare.TopicResult) bool { return t.Topic == topic }); i >= 0 {
		return all[i], true
	}
	return compare.TopicResult{}, false
}

// followsTargetEnd reports whether missing records belong where the target log ended at the failover. One transaction
// marker may lie in between.
func followsTargetEnd(r compare.RecordRange, targetEnd int64) bool {
	return r.AfterOffset != nil && targetEnd-2 <= *r.AfterOffset && *r.AfterOffset < targetEnd
}

// add extends the partition's range by a higher one.
func (p *ExportedPartition) add(r compare.RecordRange, targetEnd int64) {
	if p.Left.Records.Min == 0 {
		p.Left = loss.LeftRange{Source: proof.Range{Start: r.Source.First}, TargetEnd: targetEnd, IsLocated: true}
		if r.AfterOffset != nil { // replication may have gone on after the failover
			p.Left.TargetEnd = max(targetEnd, *r.AfterOffset+1)
		}
	}
	p.Left.Source.End = r.Source.Last + 1
	p.Left.Records = p.Left.Records.Plus(loss.Exactly(r.Records))
}

// ComparedFlow identifies the clusters of a comparison.
type ComparedFlow struct {
	mm2.FlowID
	SourceID, TargetID string // either may be empty
}

// outagesOf returns the history between the compared clusters, with the outages of their source.
func (s Store) outagesOf(f ComparedFlow) (_ *History, _ []*outage, err error) {
	waves, err := s.Waves()
	h, ids := New(s, waves, f.FlowID), clusterIDs{f.Source: f.SourceID, f.Target: f.TargetID}
	isOfOther := func(o *outage) bool { return o.last().From.Alias != f.Source || ids.contradictsMove(o.last().Move) }
	return h, slices.DeleteFunc(h.outages(), isOfOther), err
}

// LeftBehindOn returns what is known of the records that failovers have left on the source of a comparison.
func (s Store) LeftBehindOn(f ComparedFlow) (all []*snapshot.LeftBehind, _ error) {
	h, outages, err := s.outagesOf(f)
	for _, o := range outages {
		if left := ifKnown(h.leftBehindBy(o)); left != nil {
			all = append(all, left)
		}
	}
	return all, err
}

// TopicsToExport returns the topics of the last failover along a flow that keep their names. The way back excludes those
// from the flow, and an export must cover them all the same.
func (s Store) TopicsToExport(f ComparedFlow) (topics []string, _ error) {
	_, outages, err := s.outagesOf(f)
	if len(outages) == 0 {
		return nil, err
	}
	for _, t := range outages[len(outages)-1].topics() {
		if t.Topic == t.TargetTopic {
			topics = append(topics, t.Topic)
		}
	}
	return topics, nil
}

// SavedExport is the result of compare --export.
type SavedExport struct {
	File   string
	Time   time.Time
	Topics []compare.TopicResult // those that were compared from their start, and are in the file
}

// RecordExport adds an export to the last failover along a flow. It does nothing if there is none.
func (s Store) RecordExport(f ComparedFlow, x SavedExport) error {
	_, outages, err := s.outagesOf(f)
	if len(outages) == 0 {
		return err
	}
	o := outages[len(outages)-1]
	file := s.exportPathToRecord(x.File)
	return s.updateMove(o.last(), func(m *Move) {
		for _, moved := range o.topics() {
			if result, found := resultOf(moved.Topic, x.Topics); found {
				m.addExport(ExportedTopic{Topic: moved.Topic, File: file, Time: x.Time.UTC(), Partitions: o.summarize(moved, result)})
			}
		}
	})
}

// addExport keeps an earlier export that has found more, before the new one. Records that were replicated, superseded or
// deleted since were still left behind.
func (m *Move) addExport(t ExportedTopic) {
	isOfTopic := func(e ExportedTopic) bool { return e.Topic == t.Topic }
	kept := []ExportedTopic{t}
	if i := slices.IndexFunc(m.Exported, isOfTopic); i >= 0 && m.Exported[i].records() > t.records() {
		kept = []ExportedTopic{m.Exported[i], t}
	}
	m.Exported = append(slices.DeleteFunc(m.Exported, isOfTopic), kept...)
	slices.SortStableFunc(m.Exported, func(a, b ExportedTopic) int { return cmp.Compare(a.Topic, b.Topic) })
}

// updateMove changes a stored move while it holds the lock of its wave.
func (s Store) updateMove(e Entry, change func(*Move)) error {
	name := e.Wave.Name
	unlock, err := s.Lock(name)
	if err != nil {
		return err
	}
	defer unlock()
	w, err := s.Read(name)
	if err != nil {
		return problem.Usagef("%s: %v; restore the file", s.WavePath(name), err)
	}
	if len(w.Moves) < e.Number {
		return problem.Errorf(problem.WriteRefused, "%s has just been replaced; run the command again", s.WavePath(name))
	}
	change(w.Moves[e.Number-1])
	w.SchemaVersion = WaveFormat
	if err := s.Save(w); err != nil {
		return problem.Errorf(problem.WriteRefused, "saving %s: %w; make its directory writable or free some space, and try again",
			s.WavePath(name), err)
	}
	return nil
}
