package read

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
)

// Inventory reads the groups and topics of a source that is not lost, and sets s.SourceTopics.
func (r *Reader) Inventory(ctx context.Context, s *situation.Situation) (*situation.SourceView, error) {
	started := r.Now()
	known, err := r.Source.inventory(ctx)
	if err != nil {
		return nil, err
	}
	inventory.NewReader(r.Source.client).AddPipelines(ctx, known, nil)
	known.ReadAt = started.UnixMilli()
	s.SourceTopics = known.Consumed
	return situation.NewSourceView(r.Source.Alias, known), nil
}

// SourceGroups returns the members and offsets of groups on the source, or nil if that is lost.
func (r *Reader) SourceGroups(ctx context.Context, s *situation.Situation, ids []string) (map[string]apply.LiveGroup, error) {
	if len(ids) == 0 || s.IsSourceLost() {
		return nil, nil
	}
	return r.Source.Groups(ctx, ids)
}

// TopicsOfGroupsAhead returns, by group, what those consume on the target that have moved there before the producers of the
// topics. It returns nil if there are none, and in a drill, which moves no producers.
func (r *Reader) TopicsOfGroupsAhead(ctx context.Context, s *situation.Situation, topics []string) (map[string][]string, error) {
	ahead := s.History.GroupsAheadOf(s.From.Alias, topics...)
	if len(ahead) == 0 || s.Drill != cutover.NoDrill {
		return nil, nil
	}
	live, err := r.Target.Groups(ctx, ahead)
	if err != nil {
		return nil, err
	}
	consumed := map[string][]string{}
	for _, id := range ahead {
		if consumed[id] = live[id].SubscribedTopics; len(consumed[id]) == 0 {
			consumed[id] = live[id].CommittedTopics()
		}
	}
	return consumed, nil
}

// ObserveSource reads groups and log end offsets on the source. A lost source shows no activity.
func (r *Reader) ObserveSource(
	ctx context.Context, s *situation.Situation, groups, topics []string, previous time.Time,
) (sighting.Activity, error) {
	if s.IsSourceLost() {
		return sighting.Activity{}, nil
	}
	a, err := r.Source.Observe(ctx, groups, topics, previous)
	for id, g := range a.Groups { // MirrorMaker 2 syncs the other parts' offsets as soon as the group is empty
		maps.DeleteFunc(g.Offsets, func(tp kafka.TopicPartition, _ apply.LiveOffset) bool {
			return thirdcluster.LeavesOut(s, id, tp.Topic)
		})
	}
	return a, err
}

// ListGroups returns, sorted, the groups on the source, and also those on the target if each cluster is the other's
// standby. A cluster that fails is added to errs, and is not contacted again.
func (r *Reader) ListGroups(ctx context.Context, s *situation.Situation, errs errorsByCluster) (ids []string) {
	homes := []string{s.From.Alias}
	if s.IsTwoWay {
		homes = append(homes, s.To.Alias)
	}
	for _, alias := range nameset.Filter(homes, func(alias string) bool { return r.IsConnectedTo(s, alias) }) {
		listed, err := r.clusterNamed(s, alias).inventory(ctx)
		if err != nil {
			errs[alias] = err
			r.setConnection(s, alias, nil)
			continue
		}
		ids = slices.AppendSeq(ids, maps.Keys(listed.Consumed))
	}
	return sorted.Set(ids)
}
