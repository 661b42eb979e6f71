package residence

import "github.com/mm2doctor/mm2doctor/internal/flow"

// Home says on which of a flow's clusters a group lives, whether or not it is running at the moment.
type Home int

const (
	HomeUnknown Home = iota
	OnSource
	OnTarget
	OnBoth
)

// Includes takes OnSource or OnTarget.
func (h Home) Includes(cluster Home) bool { return h == cluster || h == OnBoth }

// Alias returns the alias of a home that is one cluster, and otherwise "".
func (h Home) Alias(f *flow.Flow) string {
	switch h {
	case OnSource:
		return f.Source
	case OnTarget:
		return f.Target
	}
	return ""
}

// homeEvidence is what a flow's clusters, and the history of cutover, show of a group.
type homeEvidence struct {
	// IsSourceUnread is set if the source can be reached, but the group's state there could not be read.
	IsSourceUnread             bool
	RunsOnSource, RunsOnTarget bool
	HasOffsetsOnTarget         bool

	// Declared is the operator's word, from the settings file.
	Declared Home

	IsRecordedOnSource, IsRecordedOnTarget bool
	// HasConsumedSinceMove is set if it has gone on on the source after a recorded move to the target, and never ran on the target.
	HasConsumedSinceMove bool

	// Traces are consulted only if needsTraces is true.
	Traces Traces
}

// Traces are what the offsets of a stopped group show. An offset that only MirrorMaker 2 or a tool wrote is no trace.
type Traces struct {
	PointToSource, PointToTarget bool
}

// needsTraces must be asked before the traces are collected: they ask about the home in turn, and would recurse.
func (g homeEvidence) needsTraces() bool {
	isStopped := !g.IsSourceUnread && !g.RunsOnSource && !g.RunsOnTarget
	return isStopped && !g.IsRecordedOnTarget && !g.IsRecordedOnSource && g.Declared == HomeUnknown
}

// weigh decides the home. Activity outranks the history, the history a declaration, and that the traces. Only a
// group that is declared on both clusters keeps its home while it runs on one.
func weigh(g homeEvidence) Home {
	switch {
	case g.Declared == OnBoth, g.RunsOnSource && g.RunsOnTarget:
		return OnBoth
	case g.IsSourceUnread:
		return HomeUnknown
	case g.RunsOnSource:
		return OnSource
	case g.RunsOnTarget:
		return OnTarget
	case g.IsRecordedOnTarget && !g.HasOffsetsOnTarget:
		return HomeUnknown // wherever it went, it cannot resume on the target
	case g.IsRecordedOnSource, g.IsRecordedOnTarget && g.HasConsumedSinceMove:
		return OnSource
	case g.IsRecordedOnTarget:
		return OnTarget
	case g.Declared != HomeUnknown:
		return g.Declared
	}
	if home := HomeOn(g.Traces.PointToSource, g.Traces.PointToTarget && g.HasOffsetsOnTarget); home != OnBoth {
		return home
	}
	return HomeUnknown // a drill and a move leave the same traces
}

// HomeOn returns the home that consists of the given clusters.
func HomeOn(source, target bool) Home {
	switch {
	case source && target:
		return OnBoth
	case source:
		return OnSource
	case target:
		return OnTarget
	}
	return HomeUnknown
}
