package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Checks detect problems of the processes that run MirrorMaker 2, and of the services that they depend on.
var Checks = []check.Check{
	configDrift, disabledFlow, storm, latency, longInterval, slowRound, storeLoad, clocks, coordinator, podNotRunning, applicationACLs, storageTopics,
}

// HealthChecks detect a stopped source connector, undecodable internal records and unsupported group IDs.
var HealthChecks = []check.Check{
	syncsUnreadable, sourceConnector, process, checkpointsUnreadable, groupIDNotAssignable,
}

// wasRequested reports whether mm2doctor tried to read the value, successfully or not.
func wasRequested[T any](f snapshot.Fact[T]) bool {
	return !f.Unknown() || f.Reason().IsRequestFailure()
}

// isDisabled reports whether a boolean setting of the connector is known to be false.
func isDisabled(f *flow.Flow, connector, key string) bool {
	on, _, known := f.BoolSetting(connector, key)
	return known && !on
}

// isExcludedGroup reports whether groups and groups.exclude are known to leave out the group.
func isExcludedGroup(f *flow.Flow, group string) bool {
	decision := f.GroupFilterDecision(group)
	return decision.Known && !decision.Passes
}

func addBadRecordEvidence(fd *finding.Finding, topic string, bad []snapshot.BadRecord, count int64) {
	fd.AddEvidence("topic", topic)
	fd.AddEvidence("unreadable records", count)
	if len(bad) > 0 {
		fd.AddEvidence("first", fmt.Sprintf("offset %d: %s", bad[0].Offset, bad[0].Reason))
	}
}

func hasNullRecord(bad []snapshot.BadRecord) bool {
	return slices.ContainsFunc(bad, func(b snapshot.BadRecord) bool { return b.Null })
}

// badRecordsCommand returns a command that shows undecodable records. In dedicated mode, or if bad is empty, that is
// `mm2doctor records`. Otherwise it is a kafka-console-consumer.sh command that prints the first record in bad.
func badRecordsCommand(
	f *flow.Flow, c *flow.Cluster, kind, topic string, bad []snapshot.BadRecord,
) finding.SuggestedCommand {
	if f.Mode == mm2.ModeDedicated || len(bad) == 0 {
		return finding.SuggestedCommand{
			Cluster: c.Alias,
			Command: repair.MM2DoctorCommand("records", kind, repair.MM2DoctorInputArgs(f)) +
				" --flow " + finding.ShellQuote(f.Source+":"+f.Target),
			LookFor: "each record that cannot be decoded, with its offset",
		}
	}
	bootstrap := repair.BootstrapArgsWithConfigFlag(c, "--consumer.config")
	return finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: fmt.Sprintf("kafka-console-consumer.sh --bootstrap-server %s --topic %s --partition %d --offset %d "+
			"--max-messages 1 --timeout-ms 10000 --property print.key=true --property print.timestamp=true",
			bootstrap, finding.ShellQuote(topic), bad[0].Partition, bad[0].Offset),
		LookFor: "the first such record, bytes as text",
	}
}
