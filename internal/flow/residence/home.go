package residence

// Home says on which of a flow's clusters a group lives, whether or not it is running at the moment.
type Home int

const (
	HomeUnknown Home = iota
	OnSource
	OnTarget
)

// Group is what a flow's clusters, and the history of cutover, show of a group.
type Group struct {
	// IsSourceUnread is set if the source can be reached, but the group's state there could not be read.
	IsSourceUnread             bool
	RunsOnSource, RunsOnTarget bool
	HasOffsetsOnTarget         bool

	IsRecordedOnTarget bool
	// HasConsumedSinceMove is set if it has gone on on the source after that recorded move, and never ran on the target.
	HasConsumedSinceMove bool

	// Traces are consulted only if NeedsTraces is true.
	Traces Traces
}

// Traces are what the offsets of a stopped group show.
type Traces struct {
	HasReturnedToSource bool
	WasLastOnTarget     bool
}

// NeedsTraces lets a caller save the work of collecting the traces.
func (g Group) NeedsTraces() bool {
	isStopped := !g.IsSourceUnread && !g.RunsOnSource && !g.RunsOnTarget
	return isStopped && g.HasOffsetsOnTarget && !g.IsRecordedOnTarget
}

// HomeOf says where a group lives. Activity on a cluster outranks the history, and that outranks the traces.
func HomeOf(g Group) Home {
	switch {
	case g.IsSourceUnread:
		return HomeUnknown
	case g.RunsOnSource:
		return OnSource
	case g.RunsOnTarget:
		return OnTarget
	case !g.HasOffsetsOnTarget:
		return HomeUnknown // wherever it went, it cannot resume on the target
	case g.IsRecordedOnTarget && g.HasConsumedSinceMove:
		return OnSource
	case g.IsRecordedOnTarget:
		return OnTarget
	case g.Traces.HasReturnedToSource:
		return OnSource
	case g.Traces.WasLastOnTarget:
		return OnTarget
	}
	return HomeUnknown
}
