package statefile

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// PackedGroupOffsets holds one group's state file entries for one topic as parallel arrays. That is about 15 times
// smaller than a list of Entry values, which matters for a file rewritten every few seconds. The maps are keyed by
// partition and omit default values.
type PackedGroupOffsets struct {
	Group         string `json:"group"`
	Topic         string `json:"topic"`
	TargetTopic   string `json:"targetTopic"`
	TopicID       string `json:"topicId,omitempty"`
	TargetTopicID string `json:"targetTopicId,omitempty"`
	// Time is when the offsets were read, in Unix milliseconds.
	Time int64 `json:"time"`
	// Partitions, SourceOffsets and TargetOffsets have the same length: in partition Partitions[i], the group's source
	// offset SourceOffsets[i] translates to TargetOffsets[i], which is -1 if no translation was found.
	Partitions    []int32 `json:"partitions"`
	SourceOffsets []int64 `json:"offsets"`
	TargetOffsets []int64 `json:"targets"`
	// Verdicts has, by partition, how precisely the offset was translated. A partition that is not listed has
	// exactness.Exact.
	Verdicts map[int32]exactness.Verdict `json:"verdicts,omitempty"`
	// Unreplicated and Metadata have, by partition, the Entry fields of the same names: the number of consumed records
	// not yet replicated, and the metadata string of the offset commit.
	Unreplicated map[int32]int64  `json:"uncopied,omitempty"`
	Metadata     map[int32]string `json:"metadata,omitempty"`
	// Grade is the evidence level (how certain it is that the target offset skips no record) of the partitions that are
	// not in Grades.
	proof.Grade
	// Grades has the evidence level of each partition in which it differs from Grade.
	Grades map[int32]proof.Grade `json:"grades,omitempty"`
	// IsCertified is set if the evidence levels come from internal/offset/proof, which checks all target records below each
	// translated offset. Older releases did not check them all.
	IsCertified bool `json:"certified,omitempty"`
	// Obstacles says, by partition, why the target offset was lowered so that no record is skipped.
	Obstacles map[int32]proof.ObstacleKind `json:"obstacles,omitempty"`
	// MaxDuplicates has, by partition, the most duplicates that a consumer gets if it starts at the target offset.
	MaxDuplicates map[int32]int64 `json:"reReadUpTo,omitempty"`
	Repeats       map[int32]int64 `json:"repeats,omitempty"`
	// TruncatedCommits has the group's committed offset for each partition whose source log was truncated below it.
	// SourceOffsets then holds the truncation point.
	TruncatedCommits map[int32]int64 `json:"truncatedCommits,omitempty"`
	Harms            map[int32]Harm  `json:"harms,omitempty"`
}

// AppendPacked adds one partition's entry to PackedGroups. Entries of the same group and topic should be added consecutively.
func (s *State) AppendPacked(p *Entry) {
	if n := len(s.PackedGroups); n == 0 || !s.PackedGroups[n-1].accepts(p) {
		width := 0
		if n > 0 {
			width = len(s.PackedGroups[n-1].Partitions)
		}
		s.PackedGroups = append(s.PackedGroups, PackedGroupOffsets{
			Group:         p.Group,
			Topic:         p.Topic,
			TargetTopic:   p.TargetTopic,
			TopicID:       p.TopicID,
			TargetTopicID: p.TargetTopicID,
			Time:          p.Time,
			Grade:         p.Grade,
			IsCertified:   p.IsCertified,
			Partitions:    make([]int32, 0, width),
			SourceOffsets: make([]int64, 0, width),
			TargetOffsets: make([]int64, 0, width),
		})
	}
	g := &s.PackedGroups[len(s.PackedGroups)-1]
	g.Partitions, g.SourceOffsets, g.TargetOffsets = append(g.Partitions, p.Partition), append(g.SourceOffsets, p.Offset), append(g.TargetOffsets, p.Target)
	putUnlessDefault(&g.Verdicts, p.Partition, p.Verdict, exactness.Exact)
	putUnlessDefault(&g.Unreplicated, p.Partition, p.Unreplicated, 0)
	putUnlessDefault(&g.Metadata, p.Partition, p.Metadata, "")
	putUnlessDefault(&g.Grades, p.Partition, p.Grade, g.Grade)
	putUnlessDefault(&g.Obstacles, p.Partition, p.Obstacle, "")
	putUnlessDefault(&g.MaxDuplicates, p.Partition, p.MaxDuplicates, 0)
	putUnlessDefault(&g.Repeats, p.Partition, p.Repeats, 0)
	putUnlessDefault(&g.TruncatedCommits, p.Partition, p.TruncatedCommit, 0)
	putUnlessDefault(&g.Harms, p.Partition, p.Harm, Harm{})
}

// accepts reports whether an entry has the same values as g in the fields that all partitions of g must share.
func (g *PackedGroupOffsets) accepts(p *Entry) bool {
	return g.Group == p.Group && g.Topic == p.Topic && g.Time == p.Time && g.IsCertified == p.IsCertified &&
		g.TargetTopic == p.TargetTopic && g.TopicID == p.TopicID && g.TargetTopicID == p.TargetTopicID
}

// putUnlessDefault stores v for a partition, creating the map if needed, unless v equals the default value usual.
func putUnlessDefault[V comparable](m *map[int32]V, partition int32, v, usual V) {
	if v == usual {
		return
	}
	if *m == nil {
		*m = map[int32]V{}
	}
	(*m)[partition] = v
}

// unpack turns s.PackedGroups into one Entry per partition, appends those to s.Positions, and clears s.PackedGroups. It
// fails if a group's parallel arrays differ in length.
func (s *State) unpack() error {
	packed := 0
	for i := range s.PackedGroups {
		packed += len(s.PackedGroups[i].Partitions)
	}
	s.Positions = slices.Grow(s.Positions, packed)
	for _, g := range s.PackedGroups {
		if len(g.SourceOffsets) != len(g.Partitions) || len(g.TargetOffsets) != len(g.Partitions) {
			return fmt.Errorf("the state file is damaged: group %s has %d partitions of %s, %d offsets and %d targets",
				g.Group, len(g.Partitions), g.Topic, len(g.SourceOffsets), len(g.TargetOffsets))
		}
		for i, part := range g.Partitions {
			verdict, isUnusual := g.Verdicts[part]
			if !isUnusual {
				verdict = exactness.Exact
			}
			grade, isUnusual := g.Grades[part]
			if !isUnusual {
				grade = g.Grade
			}
			s.Positions = append(s.Positions, Entry{
				Group:           g.Group,
				Topic:           g.Topic,
				TargetTopic:     g.TargetTopic,
				Partition:       part,
				TopicID:         g.TopicID,
				TargetTopicID:   g.TargetTopicID,
				Offset:          g.SourceOffsets[i],
				Metadata:        g.Metadata[part],
				Target:          g.TargetOffsets[i],
				Verdict:         verdict,
				Unreplicated:    g.Unreplicated[part],
				Time:            g.Time,
				Grade:           grade,
				IsCertified:     g.IsCertified,
				Obstacle:        g.Obstacles[part],
				MaxDuplicates:   g.MaxDuplicates[part],
				Repeats:         g.Repeats[part],
				TruncatedCommit: g.TruncatedCommits[part],
				Harm:            g.Harms[part],
			})
		}
	}
	s.PackedGroups = nil
	return nil
}

// StoredOffsetSyncs caches the offset-syncs topic up to offset Next as merged ranges, which preserves syncs that compaction later removes.
type StoredOffsetSyncs struct {
	// TopicID is the topic id of the offset-syncs topic.
	TopicID string `json:"topicId"`
	// Next is the offset in the offset-syncs topic up to which the syncs are saved.
	Next       int64             `json:"next"`
	Partitions []PackedSyncIndex `json:"partitions"`
}

// PackedSyncIndex holds the offset syncs of one source partition as they are saved in a state file, merged into offset ranges.
type PackedSyncIndex struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Runs has one list of offset ranges for each time that replication went back to a lower source offset and began
	// again, and one for the first pass. A range is {source start, target start, length, widest gap between offset
	// syncs}. At most about 128 ranges are kept for a partition.
	Runs    [][][4]int64 `json:"epochs"`
	Evicted [3]int64     `json:"lost,omitzero"` // ranges.EvictedRuns: a summary of the syncs dropped to save memory
}

// PackSyncIndex converts the offset syncs of the source partition tp to the form that is saved in a state file.
func PackSyncIndex(tp kafka.TopicPartition, x *ranges.SyncIndex) PackedSyncIndex {
	lost := x.Evicted()
	out := PackedSyncIndex{
		Topic:     tp.Topic,
		Partition: tp.Partition,
		Evicted:   [3]int64{int64(lost.Count), lost.MaxUpstream, lost.MaxRecordsAfterLastSync},
	}
	for _, e := range x.Runs() {
		var rs [][4]int64
		for _, r := range e.Ranges() {
			rs = append(rs, [4]int64{r.Up, r.Down, r.Span, r.Gap})
		}
		out.Runs = append(out.Runs, rs)
	}
	return out
}

// Unpack rebuilds the partition's index of offset syncs from its saved form. It is the inverse of PackSyncIndex.
func (s PackedSyncIndex) Unpack() (*ranges.SyncIndex, error) {
	epochs := make([][]ranges.Range, len(s.Runs))
	for i, e := range s.Runs {
		for _, r := range e {
			epochs[i] = append(epochs[i], ranges.Range{Up: r[0], Down: r[1], Span: r[2], Gap: r[3]})
		}
	}
	return ranges.IndexFromRanges(epochs, ranges.EvictedRuns{
		Count:                   int(s.Evicted[0]),
		MaxUpstream:             s.Evicted[1],
		MaxRecordsAfterLastSync: s.Evicted[2],
	})
}
