package history

import "slices"

// outage is the loss of one cluster: the failovers that have left it, and the planned moves that have returned to it since.
type outage struct {
	failovers, failbacks []Entry // oldest first
}

// outages returns all that the history has, oldest first. Failovers belong to one outage until a move returns.
func (h *History) outages() (all []*outage) {
	current := map[string]*outage{}   // by the cluster that was lost
	takenAway := map[string]*outage{} // by group, until its next move
	for _, e := range h.Written {
		if e.IsRolledBack() {
			continue
		}
		left, returnedTo := current[e.From.Alias], current[e.To.Alias]
		for _, g := range e.Groups { // a group may return long after the others
			if o := takenAway[g.ID]; o != nil && returnedTo == nil && o.last().From.Alias == e.To.Alias {
				returnedTo = o
			}
			delete(takenAway, g.ID)
		}
		switch {
		case e.IsFailover():
			if left == nil || len(left.failbacks) > 0 {
				left = &outage{}
				current[e.From.Alias], all = left, append(all, left)
			}
			left.failovers = append(left.failovers, e)
			delete(current, e.To.Alias)
			for _, g := range e.Groups {
				takenAway[g.ID] = left
			}
		case left != nil && len(left.failbacks) > 0: // a new round has begun
			delete(current, e.From.Alias)
		case returnedTo != nil:
			returnedTo.failbacks = append(returnedTo.failbacks, e)
		}
	}
	return all
}

// lastOutageOf returns the last outage of a cluster, or nil.
func (h *History) lastOutageOf(alias string) *outage {
	for _, o := range slices.Backward(h.outages()) {
		if o.last().From.Alias == alias {
			return o
		}
	}
	return nil
}

func (o *outage) isOfWave(w *Wave) bool {
	return slices.ContainsFunc(slices.Concat(o.failovers, o.failbacks), func(e Entry) bool { return e.Wave == w })
}

// last returns the failover with which the export and the replay are recorded.
func (o *outage) last() Entry { return o.failovers[len(o.failovers)-1] }

// suggestedExport returns the name of the export in printed commands.
func (o *outage) suggestedExport() string { return o.last().Wave.ExportFile(o.last().Move) }

// topics returns the topics that producers wrote on the lost cluster, each as its first failover has recorded it.
func (o *outage) topics() (topics []TopicMove) {
	isListed := map[string]bool{}
	for _, e := range o.failovers {
		for _, t := range e.Topics {
			if !isListed[t.Topic] && !t.IsFromReplica() {
				isListed[t.Topic], topics = true, append(topics, t)
			}
		}
	}
	SortTopics(topics)
	return topics
}

// returnOf returns the failback that has brought the producers of a topic back to the lost cluster, and the topic's part of it.
func (o *outage) returnOf(topic string) (_ Entry, _ TopicMove, hasReturned bool) {
	for _, e := range o.failbacks {
		for _, t := range PausedTopics(e.Topics) {
			if t.TargetTopic == topic {
				return e, t, true
			}
		}
	}
	return Entry{}, TopicMove{}, false
}

// endOf returns a partition's entry of log end offsets, or 0 if it has none.
func endOf(ends []int64, partition int32) int64 {
	if 0 <= partition && int(partition) < len(ends) {
		return ends[partition]
	}
	return 0
}
