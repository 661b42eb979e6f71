package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// withoutHarmfulEdits lints the settings as each fix would leave them. If a fix would cause a new error, such as a
// replication loop, it is replaced by one that has no steps and whose text names that error.
func (e *engine) withoutHarmfulEdits(f *flow.Flow, fixes []repair.Fix) []repair.Fix {
	fixes = slices.Clone(fixes)
	for i, fix := range fixes {
		edited := editedFlows(e.model.Snap.Flows, cmp.Or(fix.Flow, f), fix.Steps)
		if edited == nil {
			continue
		}
		before := e.lintErrors(e.model.Snap.Flows)
		for _, after := range e.lintErrors(edited) {
			if !slices.ContainsFunc(before, func(b finding.Finding) bool { return b.Slug == after.Slug && b.Flow == after.Flow }) {
				fixes[i] = repair.Fix{
					Mode: fix.Mode,
					Flow: fix.Flow,
					Text: fmt.Sprintf("Changing only this flow's settings would cause %s: %s", after.Code, after.Cause),
				}
				break
			}
		}
	}
	return fixes
}

func (e *engine) lintErrors(flows []snapshot.Flow) []finding.Finding {
	all := lint.RunOnSnapshot(flows, mm2.LowestApacheReleaseOf(e.model.Snap.MM2Version))
	return slices.DeleteFunc(all, func(f finding.Finding) bool { return f.Severity < finding.Error })
}

// editedFlows returns a copy of all flows in which f has the settings that the steps give it, or nil if they change none.
func editedFlows(all []snapshot.Flow, f *flow.Flow, steps []repair.Step) (edited []snapshot.Flow) {
	for _, step := range steps {
		change, isChange := step.(repair.ConfigStep)
		if !isChange || f == nil || f.Settings().UnknownReason != nil {
			continue
		}
		if edited == nil {
			edited = slices.Clone(all)
		}
		own := &edited[slices.IndexFunc(edited, func(x snapshot.Flow) bool { return x.Name() == f.Name() })]
		configs := own.RunningConfig.ValueOr(own.FileConfig.ValueOr(snapshot.ConnectorConfigs{}))
		for class, entries := range map[string]*[]snapshot.ConfigEntry{flow.SourceConnectorClass: &configs.Source, flow.CheckpointConnectorClass: &configs.Checkpoint} {
			if slices.Contains(change.Connectors, class) {
				*entries = withSettings(*entries, change.Values)
			}
		}
		own.RunningConfig = snapshot.KnownFact(configs)
	}
	return edited
}

func withSettings(entries []snapshot.ConfigEntry, values finding.NamedValues) []snapshot.ConfigEntry {
	for _, v := range values {
		entries = slices.DeleteFunc(slices.Clone(entries), func(e snapshot.ConfigEntry) bool { return e.Key == v.Name })
		entries = append(entries, snapshot.ConfigEntry{Key: v.Name, Value: fmt.Sprint(v.Value)})
	}
	return entries
}
