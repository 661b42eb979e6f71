package bugs

import "github.com/mm2doctor/mm2doctor/internal/tristate"

var (
	syncOn           = when("group offset sync is enabled", func(f *FlowFacts) tristate.Value { return f.SyncGroupOffsets })
	dedicated        = when("dedicated mode", func(f *FlowFacts) tristate.Value { return f.Dedicated })
	toleratesErrors  = when("errors.tolerance=all", func(f *FlowFacts) tristate.Value { return f.ToleratesErrors })
	noSync           = when("the partition has a committed offset but no offset sync", (*FlowFacts).noSync)
	behindNewestSync = when("the group is behind the newest offset sync", (*FlowFacts).behindNewestSync)
	lowerCase        = when("security.protocol is not in uppercase", func(f *FlowFacts) tristate.Value { return f.LowerCaseProtocol })
)

var (
	signSyncsRewound  = symptom("the upstream offset of the offset syncs went backwards", func(f *FlowFacts) tristate.Value { return f.SyncsRewound })
	signSilentTask    = symptom("the checkpoint task is RUNNING but an eligible group has no checkpoint", (*FlowFacts).runsWithoutCheckpoint)
	signUnassign      = symptom("tasks are UNASSIGNED", (*FlowFacts).unassigned)
	signTargetRewound = symptom("the target offset was rewound to the checkpoint offset", (*FlowFacts).rewoundToCheckpoint)
)

const (
	npe          = "java.lang.NullPointerException"
	cme          = "java.util.ConcurrentModificationException"
	commonErrors = "org.apache.kafka.common.errors."
	unableToSync = `Unable to sync offsets for consumer group .*\.`
)
