package cmd

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// planFlags declares the flags that decide what a plan contains. A flag that is added here is offered by translate and
// repeated in every suggested command. If it sets a field of PlanOptions, --refresh keeps it too.
func (o *planningOptions) planFlags() flagTable {
	return flagTable{
		{
			name:  "reverse",
			value: boolValue(&o.Reverse),
			usage: "failback: translate offsets from the flow's target to its source",
		},
		{
			name:  "source-lost",
			value: boolValue(&o.SourceLost),
			usage: "assume that the source is lost, and do not contact it",
		},
		{
			name:  "no-records",
			value: boolValue(&o.NoRecords),
			usage: "do not read records from user topics; use only the bounds from offset syncs",
		},
		{
			name:  "allow-rewind",
			value: boolValue(&o.PlanOptions.AllowRewind),
			usage: "allow offsets lower than the currently committed ones",
		},
		{
			name:  "allow-skip",
			value: boolValue(&o.PlanOptions.AllowSkip),
			usage: "allow offsets that skip records",
		},
		{
			name:  "all-groups",
			value: boolValue(&o.PlanOptions.AllGroups),
			usage: "include groups that MirrorMaker 2's filters exclude",
		},
		{
			name:  "require-proof",
			value: boolValue(&o.PlanOptions.RequireProof),
			usage: "refuse offsets that are unverified or rely on an assumption",
		},
		{
			name:       "by-content",
			formerName: "any-copier",
			value:      boolValue(&o.ByContent),
			usage:      "find target topics and offsets by record content alone; the default if no MirrorMaker 2 is found",
		},
		{
			name:  "include-streams",
			value: boolValue(&o.PlanOptions.IncludeStreams),
			usage: "include groups of type streams",
		},
		{
			name:  "all-or-nothing",
			value: boolValue(&o.PlanOptions.AllOrNothing),
			usage: "write nothing if anything is refused",
		},
		{
			name:  "stamp-epoch",
			value: boolValue(&o.PlanOptions.CommitLeaderEpoch),
			usage: "commit the leader epoch with the offset, if it is proved",
		},
		{
			name:  "tag-metadata",
			value: boolValue(&o.PlanOptions.TagMetadata),
			usage: "record the writer in the commit metadata, if the source's metadata is empty",
		},
		{
			name:  "max-duplicates",
			value: countValue(&o.PlanOptions.MaxDuplicates),
			usage: "duplicates allowed per partition in order to skip no record, 1 or more (default 1000)",
		},
		{
			name:  "ignore-target-only",
			value: listValue(&o.PlanOptions.IgnoreTargetOnly),
			usage: "topic in which the groups do not need what other producers wrote to the target; repeatable",
		},
		{
			name:  "fallback",
			value: stringValue(&o.Fallback, ""),
			usage: "offset for partitions that cannot be translated: leave, earliest, latest, timestamp:TIME (RFC " +
				"3339 or epoch milliseconds); default: refuse them",
		},
		{
			name:  "keep",
			value: stringValue(&o.Keep, ""),
			usage: "retention for the committed offsets (such as 30d or 12h), instead of the broker's setting",
		},
		{
			name:  "position",
			value: listValue(&o.Positions),
			usage: "TOPIC:PARTITION=OFFSET: translate this source offset instead of the groups' committed offsets; " +
				"with --group, plan the translated offset for that group; repeatable",
		},
		{
			name:  "from-file",
			value: stringValue(&o.FromFile, ""),
			usage: "check, explain and apply the offsets in this CSV file (group,topic,partition,offset) instead of " +
				"the translated ones; rows without a group are source offsets, as for --position",
		},
		{
			name:  "group-map",
			value: listValue(&o.GroupMap),
			usage: "OLD=NEW: use a different group ID on the cluster written to; repeatable",
		},
		{
			name:  "topic-map",
			value: listValue(&o.TopicMap),
			usage: "SOURCE_TOPIC=TARGET_TOPIC: target topic name, if it differs from the replication policy's; " +
				"repeatable",
		},
		{
			name:  "match",
			value: listValue(&o.Match),
			usage: "record fields that the replicator preserves, if it modifies records: one or more of " +
				"key,value,headers,timestamp; implies --by-content",
		},
		{
			name:  "state",
			value: stringValue(&o.StateIn, ""),
			usage: "with --source-lost: state file written by --state-out or follow --state",
		},
		{
			name:  "read-budget",
			value: stringValue(&o.ReadBudget, defaultBudget),
			usage: "start no new fetch after this many bytes of records from both clusters combined, or after this " +
				"long; the remaining offsets use the bounds from offset syncs" + autoBudgetUsage,
		},
	}
}

// optionsOfPlan returns the options that a saved plan records, as if they had been given as flags.
func optionsOfPlan(p *plan.Plan) *planningOptions {
	o := &planningOptions{ReadBudget: defaultBudget}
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

// positiveCount is the value of a flag for which 0 stands for the default, and so cannot be given.
type positiveCount int64

func (c *positiveCount) String() string { return strconv.FormatInt(int64(*c), 10) }
func (c *positiveCount) Type() string   { return "int" }

func (c *positiveCount) Set(text string) error {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 1 {
		return errors.New("must be a whole number, 1 or more")
	}
	*c = positiveCount(n)
	return nil
}
