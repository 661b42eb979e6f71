package applying

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// maxGroupArgs keeps a printed command short enough to read.
const maxGroupArgs = 8

// groupArgs returns the --group arguments of a diagnosis that covers the written groups. If those are too many to name,
// it repeats the selection that the user typed, or else leaves the diagnosis to cover all groups.
func groupArgs(out *apply.Outcome, typed []string) (args []string) {
	var patterns []string
	for _, g := range out.Groups {
		wasWrittenBefore := out.Command == "resume" && g.State == apply.StateAlreadyCorrect
		if g.State == apply.StateWritten || wasWrittenBefore {
			patterns = append(patterns, flow.QuotePattern(g.Group))
		}
	}
	if len(patterns) > maxGroupArgs {
		patterns = typed
	}
	if len(patterns) > maxGroupArgs {
		return nil
	}
	for _, pattern := range patterns {
		args = append(args, "--group", pattern)
	}
	return args
}

// isSetWithoutSourceCommit reports whether a group has only offsets that the user gave. A diagnosis starts from the
// commits on the source, so it would report such a group as missing, or judge other offsets.
func isSetWithoutSourceCommit(g plan.Group) bool {
	hasCommit := func(row plan.Row) bool { return row.SourceCommit != nil && row.SourceOrigin != plan.FromFile }
	return g.Action == plan.ActionCommit && !slices.ContainsFunc(g.Rows, hasCommit)
}

// isSetWithoutCheckpoints reports whether the plan sets a share or streams group. MirrorMaker 2 does not see those, so a
// diagnosis of its work does not confirm their offsets.
func isSetWithoutCheckpoints(g plan.Group) bool {
	kind := kafka.GroupType(g.Type)
	return g.Action == plan.ActionCommit && (kind == kafka.TypeShare || kind == kafka.TypeStreams)
}
