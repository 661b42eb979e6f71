package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var clocks = check.Check{Code: codes.ClocksDiffer}.OnFlow(findClockSkew)

// findClockSkew reports timestamps in the future. A slow clock cannot be detected, because it looks like old records.
func findClockSkew(f *flow.Flow) check.Problem {
	timestamps := []recordTimestamp{
		{"newest offset sync", f.Syncs.OrZero().LastRecordTime},
		{"newest checkpoint", f.CheckpointSummary.OrZero().LastRecordTime},
		{"newest heartbeat", f.LastHeartbeat.OrZero()},
	}
	for _, task := range f.Tasks.OrZero() {
		timestamps = append(timestamps, recordTimestamp{"state of " + task.Connector, task.Time})
	}
	latest := slices.MaxFunc(timestamps, func(a, b recordTimestamp) int { return cmp.Compare(a.at, b.at) })
	if latest.at-f.Model.Snap.TakenAt <= flow.MaxClockSkewMs {
		return nil
	}
	return clockSkew{flow: f, latest: latest}
}

// recordTimestamp is the time that MirrorMaker 2 put on one of its records.
type recordTimestamp struct {
	record string
	at     int64 // Unix ms
}

// clockSkew is a record whose timestamp is later than the snapshot.
type clockSkew struct {
	flow   *flow.Flow
	latest recordTimestamp
}

func (p clockSkew) Finding() *finding.Finding {
	f, now := p.flow, p.flow.Model.Snap.TakenAt
	aheadMs := p.latest.at - now
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the %s of %s has a timestamp %s after this snapshot: MirrorMaker 2's clock is ahead, or "+
			"this host's clock is behind", p.latest.record, f.Name(), finding.FormatAge(aheadMs)),
		Consequence: "Ages in this report are counted from MirrorMaker 2's newest record, and may be too low. " +
			"Translation itself does not use timestamps; retention and offset expiration do.",
	}
	if f.Model.ClockCorrectionMs == 0 {
		fd.Consequence = "Ages in this report are counted by this host's clock. Translation itself does not use " +
			"timestamps; retention and offset expiration do."
	}
	fd.AddEvidence("looked at", flow.FormatTimestamp(now))
	fd.AddEvidence(p.latest.record, flow.FormatTimestamp(p.latest.at))
	fd.AddEvidence("seconds ahead", aheadMs/1000)
	if !f.CheckpointSummary.Known() {
		fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
		return fd
	}
	bootstrap := repair.BootstrapArgsWithConfigFlag(f.Dst, "--consumer.config")
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Target,
		Command: "kafka-console-consumer.sh --bootstrap-server " + bootstrap +
			" --topic " + finding.ShellQuote(f.CheckpointsTopic) +
			" --from-beginning --timeout-ms 10000 --property print.timestamp=true --property print.value=false",
		LookFor: "CreateTime, compared with this host's clock (date -u +%s%3N)",
	})
	return fd
}

func (clockSkew) Fixes(check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("Synchronize the clocks with NTP on the MirrorMaker 2 host, the brokers and this host.", 0)
}
