package statefile

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/ranges"
	"github.com/mm2doctor/mm2doctor/translate/precision"
	"github.com/mm2doctor/mm2doctor/translate/proof"
)

// PackedGroupOffsets holds one group's state file entries for one topic as parallel arrays. That is about 15 times
// smaller than a list of Entry values, which matters for a file rewritten every few seconds. The maps are keyed by
// partition and omit default values.
type PackedGroupOffsets struct {
	Group         string  `json:"group"`
	Topic         string  `json:"topic"`
	TargetTopic   string  `json:"targetTopic"`
	TopicID       string  `json:"topicId,omitempty"`
	TargetTopicID string  `json:"targetTopicId,omitempty"`
	Time          int64   `json:"time"`
	Partitions    []int32 `json:"partitions"`
	SourceOffsets []int64 `json:"offsets"`
	TargetOffsets []int64 `json:"targets"`
	// Verdicts has, by partition, how precisely the offset was translated. A partition that is not listed has
	// precision.Exact.
	Verdicts     map[int32]precision.Verdict `json:"verdicts,omitempty"`
	Unreplicated map[int32]int64             `json:"uncopied,omitempty"`
	Metadata     map[int32]string            `json:"metadata,omitempty"`
	// Grade is the default for partitions that are not in Grades.
	proof.Grade
	Grades           map[int32]proof.Grade        `json:"grades,omitempty"`
	IsCertified      bool                         `json:"certified,omitempty"`
	Obstacles        map[int32]proof.ObstacleKind `json:"obstacles,omitempty"`
	MaxDuplicates    map[int32]int64              `json:"reReadUpTo,omitempty"`
	TruncatedCommits map[int32]int64              `json:"truncatedCommits,omitempty"`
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
	putUnlessDefault(&g.Verdicts, p.Partition, p.Verdict, precision.Exact)
	putUnlessDefault(&g.Unreplicated, p.Partition, p.Unreplicated, 0)
	putUnlessDefault(&g.Metadata, p.Partition, p.Metadata, "")
	putUnlessDefault(&g.Grades, p.Partition, p.Grade, g.Grade)
	putUnlessDefault(&g.Obstacles, p.Partition, p.Obstacle, "")
	putUnlessDefault(&g.MaxDuplicates, p.Partition, p.MaxDuplicates, 0)
	putUnlessDefault(&g.TruncatedCommits, p.Partition, p.TruncatedCommit, 0)
}

// accepts reports whether an entry has the same values as g in the fields that all partitions of g must share.
func (g *PackedGroupOffsets) accepts(p *Entry) bool {
	return g.Group == p.Group && g.Topic == p.Topic && g.Time == p.Time && g.IsCertified == p.IsCertified &&
		g.TargetTopic == p.TargetTopic && g.TopicID == p.TopicID && g.TargetTopicID == p.TargetTopicID
}

func putUnlessDefault[V comparable](m *map[int32]V, partition int32, v, usual V) {
	if v == usual {
		return
	}
	if *m == nil {
		*m = map[int32]V{}
	}
	(*m)[partition] = v
}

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
				verdict = precision.Exact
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
				TruncatedCommit: g.TruncatedCommits[part],
			})
		}
	}
	s.PackedGroups = nil
	return nil
}

// StoredOffsetSyncs caches the offset-syncs topic up to offset Next as merged ranges, which preserves syncs that compaction later removes.
type StoredOffsetSyncs struct {
	TopicID    string            `json:"topicId"`
	Next       int64             `json:"next"`
	Partitions []PackedSyncIndex `json:"partitions"`
}

// PackedSyncIndex holds the offset syncs of one source partition as they are saved in a state file, merged into offset ranges.
type PackedSyncIndex struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Runs has one list of offset ranges for each time that replication went back to a lower source offset and began
	// again, and one for the first pass. A range is {source start, target start, length, widest gap between offset
	// syncs}.
	Runs    [][][4]int64 `json:"epochs"`
	Evicted [3]int64     `json:"lost,omitzero"` // ranges.EvictedRuns: a summary of the syncs dropped to save memory
}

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
