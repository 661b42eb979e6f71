// Package planning has the flags that decide what a plan contains, and builds plans from them. translate, follow, watch
// and cutover use it.
package planning

import (
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// RepeatArgs returns the command-line arguments that would produce the same plan again, along a flow such as "a->b".
func (o *Options) RepeatArgs(flowName string) []string {
	args := slices.Concat(o.ConnectionArgs(), o.HistoryArgs())
	if o.snapshotFile != "" {
		args = append(args, o.snapshotFile)
	}
	if len(o.Flows) == 0 && len(o.Files) > 0 {
		args = append(args, "--flow", input.FormatFlowFlag(flowName))
	}
	add := func(flag string, values ...string) { args = cmdline.AppendFlag(args, flag, values...) }
	for _, f := range o.Flows {
		if name, err := input.ParseFlowFlag(f); err == nil {
			add("--flow", input.FormatFlowFlag(name))
		}
	}
	add("--group", o.Groups...)
	add("--topic", o.Topics...)
	return append(args, o.PlanFlags().Args()...)
}

// Options holds what the commands that build a plan have in common. PlanFlags declares the flags.
type Options struct {
	cli.CommonOptions

	// PlanOptions has the options that a flag sets directly. ParsePlanOptions adds those that must be parsed.
	PlanOptions plan.Options

	Reverse    bool
	SourceLost bool
	NoRecords  bool
	ByContent  bool
	Fallback   string
	Keep       string
	FromFile   string
	StateIn    string
	ReadBudget string
	GroupMap   []string
	TopicMap   []string
	Match      []string
	Positions  []string

	// The offsets that the user gave with --from-file and --position, once they are read.
	Overrides        []plan.OffsetOverride
	GrouplessOffsets []plan.GrouplessOffset

	// IsInteractive lets the command ask a terminal for what a plan lacks. --yes promises that nothing is asked.
	IsInteractive bool
	// SavesState is set if the plan will be saved as a state file, which is then KnownStateFile.
	SavesState bool

	ledgers      *fetch.Ledgers  // nil unless a state file is read or saved
	earlierState statefile.Flows // nil unless a state file is read while the source is reachable
	otherStates  statefile.Flows // nil unless a state file is read for a lost source
	snapshotFile string          // stands in for a lost source cluster
}

// MatchesByContent reports whether the flags request translation by record content alone, without offset syncs.
func (o *Options) MatchesByContent() bool { return o.ByContent || len(o.Match) > 0 }

// ParsePlanOptions validates the flags, and returns PlanOptions with the parsed --fallback, --match and --keep added.
func (o *Options) ParsePlanOptions() (plan.Options, error) {
	out := o.PlanOptions
	if slices.ContainsFunc(out.IgnoreTargetOnly, func(topic string) bool { return topic == "" || strings.HasPrefix(topic, "--") }) {
		return out, problem.Usagef("--ignore-target-only needs the name of a topic")
	}
	if _, err := flow.CompileNameMatcher(out.IgnoreTargetOnly); err != nil {
		return out, problem.Usagef("--ignore-target-only: %v", err)
	}
	for _, value := range out.Accept {
		if !slices.Contains(plan.Acceptable, value) {
			return out, problem.Usagef("--accept %s: must be %s", value, strings.Join(plan.Acceptable, " or "))
		}
	}
	if err := plan.CheckAccepted(out.Accept); err != nil {
		return out, problem.Usagef("%v", err)
	}
	fallback, err := plan.ParseFallback(o.Fallback)
	if err != nil {
		return out, problem.Usagef("%v", err)
	}
	mask, err := search.ParseFields(o.Match...)
	if err != nil {
		return out, problem.Usagef("--match: %v", err)
	}
	out.Fallback, out.MatchFields = fallback, mask.String()
	if o.Keep != "" {
		d, err := cmdline.ParsePositiveDuration(o.Keep)
		if err != nil {
			return out, err
		}
		out.RetentionMs = d.Milliseconds()
	}
	return out, nil
}

func (o *Options) planSelection() (planner.Selection, error) {
	sel := planner.Selection{Groups: o.Groups, Topics: o.Topics, Now: o.Now().UTC().Format(time.RFC3339)}
	var err error
	if sel.Options, err = o.ParsePlanOptions(); err != nil {
		return sel, err
	}
	if sel.GroupMap, err = cmdline.ParseGroupMap(o.GroupMap); err != nil {
		return sel, err
	}
	if sel.TopicMap, err = cmdline.ParseTopicMap(o.TopicMap); err != nil {
		return sel, err
	}
	sel.Overrides, sel.GrouplessOffsets = o.Overrides, o.GrouplessOffsets
	return sel, nil
}

// PlannerOptions converts the flags to the options of operations.NewPlanner. older is a snapshot that stands in for a
// lost source cluster, or nil.
func (o *Options) PlannerOptions(limit fetch.ReadBudget, older *snapshot.Snapshot) operations.Options {
	opts := operations.Options{
		Reverse:          o.Reverse,
		SourceLost:       o.SourceLost,
		NoRecords:        o.NoRecords,
		ByContent:        o.ByContent,
		MatchFields:      o.Match,
		Budget:           limit,
		Ledgers:          o.ledgers,
		KeepsProgress:    o.SavesState,
		EarlierState:     o.earlierState,
		OtherStates:      o.otherStates,
		SavedSnapshot:    older,
		FailoversAlong:   o.History.FailoversAlong,
		ArrivalsOnSource: o.History.ArrivalsOnSource,
		ConsumedOnTarget: o.History.ConsumedOnTarget,
		Ignored:          IgnoreListOf(&o.CommonOptions),
		Optional:         optionalGroupsOf(&o.CommonOptions),
		Tool:             cli.Tool(),
	}
	if len(o.Flows) == 1 {
		opts.Flow = o.Flows[0]
	}
	return opts
}
