package history

// EndsAtProducersMove returns the topics whose producers a planned move has brought to the target of a comparison, where they
// write the topic under the same name. Each has the target's log end offsets at that move, by partition.
//
// It leaves out producers that have come by a failover, which does not wait until the target has stopped getting records.
func (s Store) EndsAtProducersMove(f ComparedFlow) (map[string][]int64, error) {
	waves, err := s.Waves()
	h, ids := New(s, waves, f.FlowID), clusterIDs{f.Source: f.SourceID, f.Target: f.TargetID}
	ends := map[string][]int64{}
	for _, e := range h.Written {
		if e.IsRolledBack() || ids.contradictsMove(e.Move) {
			continue
		}
		for _, t := range PausedTopics(e.Topics) {
			isPlannedArrival := h.KindOf(e) == Planned && t.Topic == t.TargetTopic
			switch {
			case e.To.Alias != f.Target:
				delete(ends, t.Topic)
			case isPlannedArrival && ends[t.Topic] == nil && t.TargetEnds != nil: // a later wave may share the topic
				ends[t.Topic] = t.TargetEnds
			}
		}
	}
	return ends, err
}
