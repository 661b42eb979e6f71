package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addLackingTopics prepares a failback by adding topics to the record of the earlier move, which brought the groups to
// the present source. It adds the topics that --topic names and, if that move was a failover, those that the groups
// write. The named topics are also added to the present move.
//
// A failback replicates only the topics whose producers are recorded to have moved, so records in any other topic would
// stay behind.
func addLackingTopics(
	ctx context.Context, in *read.Reader, s *situation.Situation, ready *cutover.Readiness, view *situation.SourceView, save SaveWave,
) error {
	if s.Previous == nil || s.IsSourceLost() || len(ready.Groups) == 0 {
		return nil
	}
	named, err := scope.NamesMatching("--topic", s.AddedTopics, view.Topics, "topic on "+view.Alias)
	if err != nil {
		return err
	}

	ready.Topics = sorted.Set(append(ready.Topics, named...))
	s.Outputs = sorted.Set(append(s.Outputs, named...))
	first, hasArrived := s.History.FirstArrivalOn(s.From.Alias, ready.Groups)
	if !hasArrived || history.RenamesTopics(s.Previous.Topics) { // a topic with a name of its own returns as a whole
		return nil
	}
	if first.IsFailover() {
		named = slices.Clone(s.Outputs)
	}

	// A topic is lacking if it exists on both clusters, but no recorded move has brought its producers here.
	onBoth, err := in.Target.Topics(ctx)
	carried, _ := history.TopicNames(first.Topics)
	lacking := nameset.Filter(nameset.Without(nameset.Intersect(named, onBoth), carried), func(topic string) bool {
		return s.History.ProducersOf(topic).Cluster != s.From.Alias
	})
	if err != nil || len(lacking) == 0 {
		return err
	}

	ready.AddNotes(addTopicsTo(in, first, lacking))
	s.History = history.New(in.Store, s.Waves, s.History.Home)
	s.Previous = s.History.ArrivalBefore(s.From.Alias, ready.Set)
	return save(first.Wave)
}

// addTopicsTo adds topics to a recorded move, with the target's log end offsets if a failover has saved them. It
// returns a note on the change, which it also appends to the move's notes.
func addTopicsTo(in *read.Reader, e history.Entry, topics []string) string {
	ends := map[string][]int64{}
	for _, end := range in.Store.FailoverRecord(e).LogEnds {
		ends[end.Topic] = append(ends[end.Topic], end.Target)
	}
	var unbounded []string
	for _, topic := range topics {
		e.Topics = append(e.Topics, history.TopicMove{Topic: topic, TargetTopic: topic, TargetEnds: ends[topic]})
		if ends[topic] == nil {
			unbounded = append(unbounded, topic)
		}
	}
	history.SortTopics(e.Topics)

	note := fmt.Sprintf("Added to wave %s for the way back: %s.", e.Wave.Name, flow.JoinTruncated(topics, 5))
	if len(unbounded) > 0 {
		note += fmt.Sprintf(" Nothing records where the replicated records end in %s, so they return too, as duplicates.",
			flow.JoinTruncated(unbounded, 5))
	}
	e.Notes = append(e.Notes, note)
	return note
}
