package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Sharing says how a group ID is used on a flow's target by an application that came from another source, as when several
// regions run one application and replicate to one hub.
type Sharing int

const (
	NotShared Sharing = iota
	SharedAndStopped
	SharedAndRunning // its members make the broker reject this flow's commits too
)

// SharingOf is NotShared for all groups until MarkShared is called.
func (f *Flow) SharingOf(group string) Sharing { return f.sharing[group] }

// MarkShared takes groups that the target lists. It hides their members, and their offsets in the topics of other sources, from
// this flow, to which they would look like a move or a test consumer. Call it before anything is asked about these groups.
//
// Whoever writes offsets must still see the members, so this is only for a diagnosis.
func (f *Flow) MarkShared(groups []string) {
	if len(groups) == 0 {
		return
	}
	f.sharing = map[string]Sharing{}
	for _, id := range groups {
		f.sharing[id] = SharedAndStopped
		if f.Dst.GroupHasMembers(id) {
			f.sharing[id] = SharedAndRunning
		}
		delete(f.groups, id)
	}
	listed := slices.Clone(f.Dst.Groups().OrZero())
	for i, g := range listed {
		if f.sharing[g.ID] != NotShared {
			listed[i] = f.ownPartOf(g)
		}
	}
	if f.Dst.groups.Known() {
		f.Dst = newCluster(f.Dst.Cluster, snapshot.KnownFact(listed), f.Dst.coverage)
	}
	if f.earlier != nil {
		f.earlier.MarkShared(groups)
	}
}

// ownPartOf returns a group of the target as it would be if only this flow had committed to it.
func (f *Flow) ownPartOf(g snapshot.Group) snapshot.Group {
	g.State, g.Members = snapshot.KnownFact(kafka.StateEmpty), snapshot.KnownFact([]snapshot.Member{})
	g.ProtocolType, g.Subscriptions, g.StateSince = "", nil, 0
	if offsets, isKnown := g.Offsets.Value(); isKnown {
		isOfOtherSource := func(o snapshot.CommittedOffset) bool {
			_, isReplica := f.SourceTopicOf(o.Topic)
			return !isReplica
		}
		g.Offsets = snapshot.KnownFact(slices.DeleteFunc(slices.Clone(offsets), isOfOtherSource))
	}
	return g
}
