package cutover

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addLackingTopics prepares a failback by adding topics to the record of the earlier move, which brought the groups to
// the present source. It adds the topics that --topic names and, if that move was a failover, those that the groups
// write. The named topics are also added to the present move.
//
// A failback replicates only the topics whose producers are recorded to have moved, so records in any other topic would
// stay behind.
func (r *route) addLackingTopics(ctx context.Context, ready *Readiness, view *sourceView, save saveWave) error {
	if r.previous == nil || r.isSourceLost() || len(ready.Groups) == 0 {
		return nil
	}
	named, err := namesMatching("--topic", r.AddedTopics, view.topics, "topic on "+view.alias)
	if err != nil {
		return err
	}

	ready.Topics = sorted.Set(append(ready.Topics, named...))
	r.outputs = sorted.Set(append(r.outputs, named...))
	first, hasArrived := r.history.FirstArrivalOn(r.fromInfo.Alias, ready.Groups)
	if !hasArrived || history.RenamesTopics(r.previous.Topics) { // a topic with a name of its own returns as a whole
		return nil
	}
	if first.IsFailover() {
		named = slices.Clone(r.outputs)
	}

	// A topic is lacking if it exists on both clusters, but no recorded move has brought its producers here.
	onBoth, err := r.to.topics(ctx)
	carried, _ := history.TopicNames(first.Topics)
	lacking := filter(without(intersect(named, onBoth), carried), func(topic string) bool {
		return r.history.ProducersOf(topic).Cluster != r.fromInfo.Alias
	})
	if err != nil || len(lacking) == 0 {
		return err
	}

	ready.note(r.addTopicsTo(first, lacking))
	r.history = history.New(r.Store, r.waves, r.history.Home)
	r.previous = r.history.ArrivalBefore(r.fromInfo.Alias, ready.Set)
	return save(first.Wave)
}

// addTopicsTo adds topics to a recorded move, with the target's log end offsets if a failover has saved them. It
// returns a note on the change, which it also appends to the move's notes.
func (r *route) addTopicsTo(e history.Entry, topics []string) string {
	ends := map[string][]int64{}
	for _, end := range r.Store.FailoverRecord(e).LogEnds {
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

// saveCorrected saves the file of a wave (groups that move together) after topics were added to one of its moves. It
// fails if another process has changed the file since it was read. A dry run saves nothing.
func (r *route) saveCorrected(w *history.Wave) error {
	if r.IsRehearsal {
		return nil
	}

	if w != r.wave { // the run holds the lock of its own wave
		unlock, err := r.Store.Lock(w.Name)
		if err != nil {
			return err
		}
		defer unlock()
		if now, err := r.Store.Read(w.Name); err != nil || now.Digest != w.Digest {
			return refusef("wave %s has changed during the check; run the same command again", w.Name)
		}
	}

	w.SchemaVersion = history.WaveFormat
	if err := r.Store.Save(w); err != nil {
		return refusef("saving %s: %w; free some space", r.Store.WavePath(w.Name), err)
	}
	return nil
}
