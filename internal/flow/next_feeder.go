package flow

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// A change of feed closes the earlier flow with one entry of its topics.exclude, which also names the cluster that takes over. Every
// command then sees that the step was taken, wherever it runs, and the record ends when the step is undone.

const closingEntryStart = "(?!__fed-by-"

// ClosingEntry returns the entry that excludes all topics but those of the patterns.
func ClosingEntry(nextFeeder string, keptPatterns []string) string {
	return closingEntryStart + strings.Join(slices.Insert(keptPatterns, 0, regexp.QuoteMeta(nextFeeder)), "$|") + "$).*"
}

// IsClosingEntry reports whether ClosingEntry has made an entry of topics.exclude.
func IsClosingEntry(entry string) bool { return strings.HasPrefix(entry, closingEntryStart) }

// NextFeeder returns the cluster to which a change of feed has handed the flow's target over, or "".
func (f *Flow) NextFeeder() string {
	var entries []string
	for _, own := range f.PerConnector(SourceConnectorClass) {
		entries = append(entries, mm2.SplitList(own.Setting(SourceConnectorClass, mm2.KeyTopicsExclude).OrZero().Value)...)
	}
	entry := lists.FindOrZero(entries, IsClosingEntry)
	return lists.FindOrZero(f.Model.ClusterAliases(), func(alias string) bool {
		return strings.HasPrefix(entry, closingEntryStart+regexp.QuoteMeta(alias)+"$")
	})
}
