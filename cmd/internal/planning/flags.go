package planning

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// PlanFlags declares the flags that decide what a plan contains. A flag that is added here is offered by translate and
// repeated in every suggested command. If it sets a field of PlanOptions, --refresh keeps it too.
func (o *Options) PlanFlags() cmdline.FlagTable {
	return cmdline.FlagTable{
		{
			Name:  "reverse",
			Value: cmdline.BoolValue(&o.Reverse),
			Usage: "failback: translate offsets from the flow's target to its source",
		},
		{
			Name:  "source-lost",
			Value: cmdline.BoolValue(&o.SourceLost),
			Usage: "assume that the source is lost, and do not contact it",
		},
		{
			Name:  "no-records",
			Value: cmdline.BoolValue(&o.NoRecords),
			Usage: "do not read records from user topics; use only the bounds from offset syncs",
		},
		{
			Name:  "allow-rewind",
			Value: cmdline.BoolValue(&o.PlanOptions.AllowRewind),
			Usage: "allow offsets lower than the currently committed ones",
		},
		{
			Name:  "allow-skip",
			Value: cmdline.BoolValue(&o.PlanOptions.AllowSkip),
			Usage: "allow offsets that skip records",
		},
		{
			Name:  "all-groups",
			Value: cmdline.BoolValue(&o.PlanOptions.AllGroups),
			Usage: "include groups that MirrorMaker 2's filters exclude",
		},
		{
			Name:  "require-proof",
			Value: cmdline.BoolValue(&o.PlanOptions.RequireProof),
			Usage: "refuse offsets that are unverified or rely on an assumption",
		},
		{
			Name:  "accept",
			Value: cmdline.ListValue(&o.PlanOptions.Accept),
			Usage: "origins-deleted: let --require-proof pass that assumption; stale-epoch: ignore a commit's leader epoch " +
				"if it ended below the offset; repeatable",
		},
		{
			Name:  "by-content",
			Value: cmdline.BoolValue(&o.ByContent),
			Usage: "find target topics and offsets by record content alone; the default if no MirrorMaker 2 is found",
		},
		{
			Name:  "include-streams",
			Value: cmdline.BoolValue(&o.PlanOptions.IncludeStreams),
			Usage: "also set a streams group on the target from a group of another type; follow needs it for any streams group",
		},
		{
			Name:  "all-or-nothing",
			Value: cmdline.BoolValue(&o.PlanOptions.AllOrNothing),
			Usage: "write nothing if anything is refused",
		},
		{
			Name:  "stamp-epoch",
			Value: cmdline.BoolValue(&o.PlanOptions.CommitLeaderEpoch),
			Usage: "commit the leader epoch with the offset, if it is proved",
		},
		{
			Name:  "tag-metadata",
			Value: cmdline.BoolValue(&o.PlanOptions.TagMetadata),
			Usage: "record the writer in the commit metadata, if the source's metadata is empty",
		},
		{
			Name:  "max-duplicates",
			Value: cmdline.CountValue(&o.PlanOptions.MaxDuplicates),
			Usage: cli.MaxDuplicatesUsage("in order to skip no record, 1 or more"),
		},
		{
			Name:  "ignore-target-only",
			Value: cmdline.ListValue(&o.PlanOptions.IgnoreTargetOnly),
			Usage: "topic in which the groups do not need what other producers wrote to the target; repeatable",
		},
		{
			Name:  "fallback",
			Value: cmdline.StringValue(&o.Fallback, ""),
			Usage: "offset for partitions that cannot be translated: leave, earliest, latest, timestamp:TIME (RFC " +
				"3339 or epoch milliseconds); default: refuse them",
		},
		{
			Name:  "keep",
			Value: cmdline.StringValue(&o.Keep, ""),
			Usage: "retention for the committed offsets (such as 30d or 12h), instead of the broker's setting",
		},
		{
			Name:  "position",
			Value: cmdline.ListValue(&o.Positions),
			Usage: "TOPIC:PARTITION=OFFSET: translate this source offset instead of the groups' committed offsets; " +
				"with --group, plan the translated offset for that group; repeatable",
		},
		{
			Name:  "from-file",
			Value: cmdline.StringValue(&o.FromFile, ""),
			Usage: "check, explain and apply the offsets in this CSV file (group,topic,partition,offset) instead of " +
				"the translated ones; rows without a group are source offsets, as for --position, unless --group is given",
		},
		{
			Name:  "target-offsets",
			Value: cmdline.BoolValue(&o.PlanOptions.HasTargetOffsets),
			Usage: "state that the rows of --from-file are offsets on the cluster written to; needed unless they are the translated ones",
		},
		{
			Name:  "group-map",
			Value: cmdline.ListValue(&o.GroupMap),
			Usage: "OLD=NEW: use a different group ID on the cluster written to; repeatable",
		},
		{
			Name:  "topic-map",
			Value: cmdline.ListValue(&o.TopicMap),
			Usage: "SOURCE_TOPIC=TARGET_TOPIC: target topic name, if it differs from the replication policy's; " +
				"repeatable",
		},
		{
			Name:  "match",
			Value: cmdline.ListValue(&o.Match),
			Usage: "record fields that the replicator preserves, if it modifies records: one or more of " +
				"key,value,headers,timestamp; implies --by-content",
		},
		{
			Name:  "state",
			Value: cmdline.StringValue(&o.StateIn, ""),
			Usage: "state file written by --state-out: saves reading records again, and has the offsets for --source-lost",
		},
		{
			Name:  "read-budget",
			Value: cmdline.StringValue(&o.ReadBudget, cmdline.DefaultBudget),
			Usage: "start no new fetch after this many bytes of records from both clusters combined, or after this " +
				"long; the remaining offsets use the bounds from offset syncs" + cmdline.AutoBudgetUsage,
		},
		o.ReadRateFlag(),
	}
}

// OptionsOfPlan returns the options that a saved plan records, as if they had been given as flags.
func OptionsOfPlan(p *plan.Plan) *Options {
	o := &Options{ReadBudget: cmdline.DefaultBudget}
	o.PlanOptions = p.Options
	o.Reverse = p.Direction == "reverse"
	o.Fallback = string(p.Options.Fallback)
	o.Match = strings.Fields(p.Options.MatchFields)
	o.ByContent, o.PlanOptions.ByContent = p.Options.ByContent, false // the planner decides what the new plan records
	if p.Options.RetentionMs > 0 {
		o.Keep = fmt.Sprintf("%dms", p.Options.RetentionMs)
	}
	return o
}
