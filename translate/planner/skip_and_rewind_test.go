package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestSkipRefusals(t *testing.T) {
	checkScenarios(t, []scenario{
		{
			name: "offset from a file",
			sel:  planner.Selection{Overrides: offsetsFile("a.orders", 450)},
			says: "offsets in the file are not translated",
		},
		{
			name:    "fallback to the log end",
			changes: changes{absentSyncs, absentCheckpoints},
			sel:     planner.Selection{Options: plan.Options{Fallback: plan.FallbackLatest}},
			lookup:  notFound,
			says:    "would skip up to 500",
		},
		{
			name:   "costly safe offset",
			sel:    planner.Selection{Options: plan.Options{MaxDuplicates: 10}},
			lookup: heldAt350,
			says:   "--max-duplicates 50 accepts",
		},
		{
			name:    "costly safe offset below the current one",
			changes: changes{targetOffset(380)},
			sel:     planner.Selection{Options: plan.Options{MaxDuplicates: 10}},
			lookup:  heldAt350,
			says:    "--max-duplicates 50 --allow-rewind",
		},
		{
			name:    "costly safe offsets of two groups",
			changes: changes{secondGroup("refunds")},
			sel:     planner.Selection{Options: plan.Options{MaxDuplicates: 10}},
			lookup:  heldAt350,
			says:    "is enough for every partition",
		},
		{
			name:    "costly safe offset of a streams group",
			changes: changes{groupType(onA, kafka.TypeStreams)},
			sel:     planner.Selection{Options: plan.Options{MaxDuplicates: 10, IncludeStreams: true}},
			lookup:  heldAt350,
			says:    "aggregates count records twice",
		},
		{
			name: "proof required of a file",
			sel:  planner.Selection{Options: requireProof, Overrides: offsetsFile("a.orders", 400)},
			says: "offsets from a file are always unverified",
		},
		{
			name:   "proof required of a sample",
			sel:    planner.Selection{Options: requireProof},
			lookup: answering(assuming(proof.AssumeInOrder)),
			says:   "raise --read-budget until",
		},
		{
			name:   "proof required of deleted records",
			sel:    planner.Selection{Options: requireProof},
			lookup: answering(assuming(proof.AssumeDeletedOriginsConsumed)),
			says:   "--accept",
		},
		{
			name:    "proof required for a new group",
			changes: changes{drop(onB, "payments")},
			sel:     planner.Selection{Options: requireProof},
			lookup:  answering(assuming(proof.AssumeSyncsCurrent)),
			says:    "translate --fallback earliest uses",
		},
		{
			name:   "proof required, with a fallback",
			sel:    planner.Selection{Options: plan.Options{RequireProof: true, Fallback: plan.FallbackEarliest}},
			lookup: answering(assuming(proof.AssumeInOrder)),
			says:   "--require-proof was given",
		},
		{
			name:    "all or nothing",
			changes: changes{running(onB), secondGroup("refunds")},
			sel:     planner.Selection{Options: plan.Options{AllOrNothing: true}},
			says:    "--all-or-nothing was given",
		},
		{
			name: "all or nothing, and no refusal",
			sel:  planner.Selection{Options: plan.Options{AllOrNothing: true}},
			says: "at 400",
		},
	})
}

func TestFailoverLowersOnlyCommitsOfGroupOffsetSync(t *testing.T) {
	syncIs := func(value string) change { return setting("sync.group.offsets.enabled", value) }
	olderCommit := commits(onB, snapshot.CommittedOffset{Topic: "a.orders", Partition: 1, Offset: 450, LeaderEpoch: -1, Time: snapshotTime - 5*minute})
	newerCheckpoint := checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[0].Time = snapshotTime - minute })
	current, old := mm2Version("3.9.1"), mm2Version("3.3.2")
	formerTopic := setting("topics", "other")
	earliest := withOptions(withoutSource, fromEarliest)

	checkScenarios(t, []scenario{
		{name: "outdated by a checkpoint", changes: changes{current, syncIs("true"), olderCommit, newerCheckpoint}, sel: withoutSource, lookup: notFound, says: "set at 301"},
		{
			name:    "not outdated if sync is off",
			changes: changes{current, syncIs("false"), olderCommit, newerCheckpoint},
			sel:     withoutSource, lookup: notFound,
			says: "would rewind",
		},
		{name: "earliest replaces a checkpoint", changes: changes{old, syncIs("false"), targetOffset(301)}, sel: earliest, lookup: notFound, says: "set at 0"},
		{
			name:    "earliest keeps a consumer's commit",
			changes: changes{old, syncIs("false"), consumedUpTo(200)},
			sel:     earliest, lookup: notFound,
			says: "would rewind",
		},
		{
			name:    "an idle group is ahead in a former topic",
			changes: changes{current, formerTopic, consumedUpTo(450)},
			sel:     withoutSource, lookup: notFound,
			says: "would rewind",
		},
	})
}

func TestRewindRefusals(t *testing.T) {
	streamTime := commits(onA, snapshot.CommittedOffset{Topic: "orders", Partition: 1, Offset: 400, Metadata: "AgAAAYvP"})

	checkScenarios(t, []scenario{
		{name: "exact translation", changes: changes{targetOffset(450)}, says: "would then consume 50 records"},
		{
			name:    "refused for its partition only",
			changes: changes{targetOffset(450)},
			sel:     planner.Selection{RefusePerPartition: true},
			says:    "would rewind",
		},
		{name: "current offset beyond the log end", changes: changes{targetOffset(600)}, says: "cannot be right"},
		{
			name:    "current offset within the bounds",
			changes: changes{targetOffset(450)},
			lookup:  between(350, 499),
			says:    "450 may be correct",
		},
		{
			name:    "offset of a drill within the bounds",
			changes: changes{consumedUpTo(450)},
			lookup:  between(350, 499),
			says:    "Add --allow-rewind if a failover drill",
		},
		{
			name:    "current offset above the bounds",
			changes: changes{targetOffset(450)},
			lookup:  between(350, 420),
			says:    "350 is only a lower bound: rewinding adds up to 100 duplicates",
		},
		{
			name:   "offset from a file",
			sel:    planner.Selection{Overrides: offsetsFile("a.orders", 100)},
			lookup: between(300, 499),
			says:   "from offset 301 to 100",
		},
		{
			name:    "checkpoint of an unknown version",
			changes: changes{targetOffset(450), checkpointAt(400, 450), mm2Version(""), unreadSyncs},
			lookup:  between(350, 499),
			says:    "the version that wrote it is unknown",
		},
		{
			name:    "extrapolated checkpoint",
			changes: changes{targetOffset(450), checkpointAt(400, 450), mm2Version("3.4.0")},
			lookup:  between(350, 499),
			says:    "If the group has failed over",
		},
		{
			name:    "leader epoch may be stale",
			changes: changes{targetOffset(400)},
			lookup:  epochEndsAt350,
			says:    "see the warning",
		},
		{
			name:    "drill before the source was lost",
			changes: changes{sourceLost, consumedUpTo(450)},
			sel:     withoutSource,
			lookup:  notFound,
			says:    "a drill or a test? If so, or if you cannot tell, add --allow-rewind: keeping 450 would skip",
		},
		{
			name:    "standby of a lost source",
			changes: changes{sourceLost, targetOffset(450)},
			sel:     withoutSource,
			lookup:  notFound,
			says:    "The group has had no members on b",
		},
		{
			name:    "standby of a lost source, in a move",
			changes: changes{sourceLost, targetOffset(450)},
			sel:     planner.Selection{SourceLost: true, Move: &planner.Move{}},
			lookup:  notFound,
			says:    "at 301",
		},
		{
			name:    "standby of a lost source, in a move that allows few duplicates",
			changes: changes{sourceLost, targetOffset(450)},
			sel:     planner.Selection{SourceLost: true, Move: &planner.Move{}, Options: plan.Options{MaxDuplicates: 10}},
			lookup:  notFound,
			says:    "Add --allow-rewind. The group",
		},
		{name: "consumers have run on the target", changes: changes{consumedUpTo(450)}, says: "would rewind"},
		{
			name:    "consumers have run on the target of a two-way pair",
			changes: changes{consumedUpTo(450), flowBack},
			sel:     planner.Selection{Flow: "a->b"},
			says:    "The group may have moved to b",
		},
		{name: "group has moved", changes: changes{consumedUpTo(450), movedToB}, says: "If it does not run there"},
		{
			name:    "group is declared on the target",
			changes: changes{consumedUpTo(450), declaredHome("b")},
			says:    "Only if you mean to replace its progress",
		},
		{
			name:    "failback to the declared home",
			changes: changes{declaredHome("a")},
			sel:     reversed,
			says:    "Leave the group as it is",
		},
		{
			name:    "rewind of consumers is allowed",
			changes: changes{consumedUpTo(450)},
			sel:     planner.Selection{Options: allowRewind},
			says:    "apply it only if the groups last ran on a",
		},
		{
			name:    "correct offset with an unproved epoch",
			changes: changes{consumedUpTo(400)},
			says:    "committed leader epoch 2",
		},
		{
			name:    "correct offset without its stream time",
			changes: changes{streamTime, targetOffset(400)},
			says:    "but the stream time committed with it is not",
		},
	})
}
