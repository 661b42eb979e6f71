package loops

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// Filter returns those of the topics that a flow replicates under their own names.
type Filter func(topics []string) []string

// IsOppositeRead reports whether the settings of a flow in the opposite direction are known.
func IsOppositeRead(f *flow.Flow) bool {
	reverse := f.ReverseFlow()
	return reverse != nil && reverse.Settings().UnknownReason == nil
}

// WithFilters returns those of the topics that could loop if the flow and its opposite flow had these filters. back is
// used only if IsOppositeRead. Otherwise a flow that has left a trace may have any topic: its offset syncs do not show
// one that has had no record yet.
func WithFilters(f *flow.Flow, topics []string, there, back Filter) []string {
	replicated := there(slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !canLoop(f, topic) }))
	switch {
	case IsOppositeRead(f):
		return back(replicated)
	case activity.HasTraceOfOppositeFlow(f):
		return replicated
	}
	return nil
}
