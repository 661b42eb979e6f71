package repair

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// IncludeInFilterSteps returns steps that edit the groups or topics filter so that it also matches the given names, and nothing else new.
func IncludeInFilterSteps(f *flow.Flow, names []string, decide func(string) flow.FilterDecision) (steps []Step) {
	byList := map[string][]string{}
	for _, name := range names {
		key := decide(name).Entry.Key
		byList[key] = append(byList[key], name)
	}
	for _, key := range slices.Sorted(maps.Keys(byList)) {
		d := decide(byList[key][0])
		list := mm2.SplitList(d.Entry.Value)
		if d.Excluded {
			list = withoutExclusionOf(byList[key], list, decide)
		} else {
			for _, name := range byList[key] {
				list = append(list, LiteralPattern(name))
			}
		}
		steps = append(steps, SetConfigStep(f, key, strings.Join(list, ", ")))
	}
	return steps
}

// withoutExclusionOf returns an exclude list that matches none of the names. It drops each entry that is one of them,
// and gives every other entry that matches some an exception for those.
func withoutExclusionOf(names, list []string, decide func(string) flow.FilterDecision) (kept []string) {
	for _, entry := range list {
		isEntry := func(name string) bool { return entry == name || entry == LiteralPattern(name) }
		if slices.ContainsFunc(names, isEntry) {
			continue
		}
		var exceptions []string
		matches := matcher(entry) // a decision names only one of the entries that match
		for _, name := range names {
			if decide(name).Pattern == entry || matches(name) {
				exceptions = append(exceptions, LiteralPattern(name))
			}
		}
		if len(exceptions) > 0 {
			entry = "(?!" + strings.Join(exceptions, "$|") + "$)(?:" + entry + ")"
		}
		kept = append(kept, entry)
	}
	return kept
}
