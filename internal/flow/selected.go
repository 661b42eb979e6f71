package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// SelectedPatterns returns the snapshot's --group and --topic patterns, and a note for each that is not valid.
func SelectedPatterns(model *Model) (groups, topics []NamePattern, invalid []finding.NotChecked) {
	groups, invalidGroups := CompilePatterns(model.Snap.Scope.Groups)
	topics, invalidTopics := CompilePatterns(model.Snap.Scope.Topics)
	return groups, topics, append(invalidGroups, invalidTopics...)
}

// AppendSkipped completes the entry with the flow and the groups, and appends it unless there are none.
func AppendSkipped(list []finding.SkippedGroups, f *Flow, ids []string, entry finding.SkippedGroups) []finding.SkippedGroups {
	if ids = sorted.Set(ids); len(ids) == 0 {
		return list
	}
	entry.Flow, entry.Count, entry.Examples = f.Name(), len(ids), ids[:min(len(ids), 10)]
	return append(list, entry)
}
