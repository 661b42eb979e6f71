package mm2

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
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

// IsClosingEntryFor reports whether an entry hands the flow's target over to the cluster with this alias.
func IsClosingEntryFor(entry, nextFeeder string) bool {
	return strings.HasPrefix(entry, closingEntryStart+regexp.QuoteMeta(nextFeeder)+"$")
}

// KeptTopics returns the topics that a closing entry leaves to its flow.
func KeptTopics(closingEntry string) []string {
	list := strings.TrimSuffix(strings.TrimPrefix(closingEntry, closingEntryStart), "$).*")
	return strings.Split(strings.ReplaceAll(list, `\`, ""), "$|")[1:]
}

var connectStorageTopic = lazy.MustCompile(`(connect|mirrormaker2).*[-_.](config|offset|status)(e?s)?$`)

// HasConnectStorageName reports whether a topic has one of the usual names of a Connect cluster's own topics. The workers on two
// clusters often use the same ones, and those on the target would take replicated records for their own.
func HasConnectStorageName(topic string) bool { return connectStorageTopic.MatchString(topic) }
