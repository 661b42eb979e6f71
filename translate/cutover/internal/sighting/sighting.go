package sighting

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Cluster holds the members and committed offsets of some groups as last read from one cluster, and who has committed
// between the reads. It is used to find out on which cluster a group runs.
type Cluster struct {
	Groups map[string]apply.LiveGroup // nil if the cluster could not be read
	Topics []string
	// BetweenLooks has, by group, the authors of the commits that changed between two observations.
	BetweenLooks map[string][]committer.Author
	// isSyncedTo is set if MirrorMaker 2 may commit group offsets on this cluster.
	isSyncedTo bool
	// isOfOtherParts, unless nil, reports whether a group's consumers on this cluster are those of third clusters.
	isOfOtherParts func(group string, subscribed []string) bool
}

// IsRead reports whether the last look at the cluster has succeeded.
func (s *Cluster) IsRead() bool { return s.Groups != nil }

// of returns what was seen of one group, in the form that package residence evaluates.
func (s *Cluster) of(group string) standing.Sighting {
	return standing.Sighting{
		IsRead:       s.IsRead(),
		HasMembers:   s.Groups[group].IsRunning(),
		BetweenLooks: s.BetweenLooks[group],
	}
}

// CommittedOffsets returns the offsets that were read, by group.
func (s *Cluster) CommittedOffsets() map[string]map[kafka.TopicPartition]int64 {
	offsets := map[string]map[kafka.TopicPartition]int64{}
	for id, g := range s.Groups {
		offsets[id] = map[kafka.TopicPartition]int64{}
		for partition, commit := range g.Offsets {
			if commit.Err == nil && commit.Offset >= 0 {
				offsets[id][partition] = commit.Offset
			}
		}
	}
	return offsets
}

// AuthorOf returns who appears to have made a commit, such as a consumer or MirrorMaker 2.
func (s *Cluster) AuthorOf(g apply.LiveGroup, commit apply.LiveOffset) committer.Author {
	return g.AuthorOf(commit.CommittedOffset, committer.GroupOffsetSync{IsOff: !s.isSyncedTo})
}

// Pair holds what was seen on each of the two clusters, by alias.
type Pair map[string]*Cluster

// other returns the sighting of the cluster that is not alias, or an empty one if there is none.
func (s Pair) other(alias string) *Cluster {
	for name, x := range s {
		if name != alias {
			return x
		}
	}
	return &Cluster{}
}

// NewPair returns an empty sighting of each cluster.
func NewPair(s *situation.Situation, flows history.FlowsBySource) Pair {
	from, to := s.From.Alias, s.To.Alias
	seen := Pair{
		from: {isSyncedTo: history.MaySyncOffsets(flows[to])},
		to:   {isSyncedTo: history.MaySyncOffsets(flows[from])},
	}
	for alias, here := range seen {
		here.isOfOtherParts = func(group string, subscribed []string) bool {
			return thirdcluster.RunsOnlyOtherParts(s, alias, group, subscribed)
		}
	}
	return seen
}

// IsOfConsumer reports whether a commit is known to come from a consumer of the group.
func IsOfConsumer(g apply.LiveGroup, commit apply.LiveOffset) bool {
	return g.AuthorOf(commit.CommittedOffset, committer.GroupOffsetSync{}).Is(committer.Consumer)
}
