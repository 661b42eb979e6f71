package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var clocks = check.Check{Code: codes.ClocksDiffer, Granularity: finding.PerFlow, Run: findClocks, Fixes: setClocks}

// maxClockSkewMs is the tolerated clock skew in milliseconds. It allows for NTP error and the time taken to read the snapshot.
const maxClockSkewMs = 5_000

// findClocks reports timestamps in the future. A slow clock cannot be detected, because it looks like old records.
func findClocks(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	type reading struct {
		what string
		at   int64
	}
	ahead := []reading{}
	add := func(what string, at int64) {
		if at-model.SnapshotEndMs > maxClockSkewMs {
			ahead = append(ahead, reading{what, at})
		}
	}
	add("newest offset sync", f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).LastRecordTime)
	add("newest checkpoint", f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).LastRecordTime)
	add("newest heartbeat", f.LastHeartbeatTime().ValueOr(0))
	for _, t := range f.Tasks().ValueOr(nil) {
		add("state of "+t.Connector, t.Time)
	}
	if len(ahead) == 0 {
		return nil
	}
	slices.SortStableFunc(ahead, func(a, b reading) int { return cmp.Compare(b.at, a.at) })
	first := ahead[0]
	fd := &finding.Finding{
		Observed:    finding.NamedValues{{Name: "looked at", Value: flow.FormatTimestamp(model.SnapshotEndMs)}, {Name: first.what, Value: flow.FormatTimestamp(first.at)}, {Name: "seconds ahead", Value: (first.at - model.SnapshotEndMs) / 1000}},
		Cause:       fmt.Sprintf("the %s of %s has a timestamp %s after this snapshot: MirrorMaker 2's clock is ahead, or this host's clock is behind", first.what, f.Name(), finding.FormatAge(first.at-model.SnapshotEndMs)),
		Consequence: "Ages in this report are too low by that amount, so age-based checks may treat things as newer than they are. Translation itself does not use timestamps; retention and offset expiration do.",
	}
	if f.CheckpointTopicSummary().Known() {
		fd.ConfirmCommands = append(fd.ConfirmCommands, finding.SuggestedCommand{Cluster: f.Target, LookFor: "CreateTime, compared with this host's clock (date -u +%s%3N)",
			Command: "kafka-console-consumer.sh --bootstrap-server " + repair.BootstrapArgsWithConfigFlag(f.Dst, "--consumer.config") + " --topic " + finding.ShellQuote(f.CheckpointsTopic) + " --from-beginning --timeout-ms 10000 --property print.timestamp=true --property print.value=false"})
	} else {
		fd.ConfirmCommands = append(fd.ConfirmCommands, repair.ConsumeOffsetSyncsCommand(f))
	}
	return fd
}

func setClocks(check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("Synchronize the clocks with NTP on the MirrorMaker 2 host, the brokers and this host.", 0)
}
