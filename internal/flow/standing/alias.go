package standing

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// FeedersOfTarget returns the aliases that have a checkpoints topic on the target.
func FeedersOfTarget(f *flow.Flow) (aliases []string) {
	suffix := mm2.CheckpointsTopic("", f.Policy.InternalSeparator)
	for _, t := range f.Dst.Topics.OrZero() {
		if alias, isCheckpoints := strings.CutSuffix(t.Name, suffix); isCheckpoints {
			aliases = append(aliases, alias)
		}
	}
	return aliases
}

// UnknownFeedersOf returns those of them that are no cluster of the deployment.
func UnknownFeedersOf(f *flow.Flow) []string {
	return slices.DeleteFunc(FeedersOfTarget(f), func(alias string) bool {
		return alias == f.Source || alias == f.Target || f.Model.Clusters[alias] != nil
	})
}
