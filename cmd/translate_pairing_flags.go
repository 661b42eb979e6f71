package cmd

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"
)

// pairingFlags registers the flags, shared by translate and follow, that select groups and map source names to target names.
func (o *selectionFlags) pairingFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.AllGroups, "all-groups", false, "include groups that MirrorMaker 2's filters exclude")
	f.BoolVar(&o.IncludeStreams, "include-streams", false, "include groups of type streams")
	f.BoolVar(&o.RequireProof, "require-proof", false, "refuse offsets that are unverified or rely on an assumption")
	o.obstacleFlags(c)
	f.StringArrayVar(&o.GroupMap, "group-map", nil, "OLD=NEW: use a different group ID on the cluster written to; repeatable")
	f.StringArrayVar(&o.TopicMap, "topic-map", nil, "SOURCE_TOPIC=TARGET_TOPIC: target topic name, if it differs from the replication policy's; repeatable")
	f.BoolVar(&o.ByContent, "by-content", false, "find target topics and offsets by record content alone; the default if no MirrorMaker 2 is found")
	addFormerFlagName(c, "any-copier", "by-content")
	f.StringArrayVar(&o.Match, "match", nil, "record fields that the replicator preserves, if it modifies records: one or more of key,value,headers,timestamp; implies --by-content")
}

// obstacleFlags registers the flags that decide where a group starts if unconsumed records lie below its translated offset.
func (o *selectionFlags) obstacleFlags(c *cobra.Command) {
	f := c.Flags()
	f.Var((*positiveCount)(&o.MaxDuplicates), "max-duplicates", "duplicates allowed per partition in order to skip no record, 1 or more (default 1000)")
	f.StringArrayVar(&o.IgnoreTargetOnly, "ignore-target-only", nil, "topic in which the groups do not need what other producers wrote to the target; repeatable")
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
