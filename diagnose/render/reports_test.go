package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Hand-built reports for testing layout. Their findings need not be plausible.

func ptr[T any](v T) *T { return &v }

func envelope(flows ...string) *finding.Report {
	r := &finding.Report{
		SchemaVersion: 1,
		Tool:          finding.ToolInfo{Name: "mm2doctor", Version: "0.1.0"},
		Command:       "diagnose",
		Collected:     finding.CollectionPeriod{From: "2026-03-02T14:02:11Z", To: "2026-03-02T14:02:19Z"},
		Summary:       finding.Summary{Verdict: finding.VerdictHealthy, FirstBrokenStage: finding.StageNone},
	}
	for _, f := range flows {
		r.Flows = append(r.Flows, finding.FlowInfo{
			Name:   f,
			Source: finding.ClusterInfo{Alias: f[:1], ClusterID: snapshot.KnownFact("MkU3OEVBNTcwNTJENDM2Qk"), Bootstrap: []string{"kafka-" + f[:1] + "1:9092", "kafka-" + f[:1] + "2:9092"}, Version: "3.9"},
			Target: finding.ClusterInfo{Alias: f[3:], ClusterID: snapshot.KnownFact("q1Sh-9_ISia_zwGINzRvyQ"), Bootstrap: []string{"kafka-" + f[3:] + "1:9092"}, Version: "3.9"},
			MM2:    finding.MM2VersionInfo{Range: [2]*string{ptr("3.7.1"), nil}, Generations: []string{"G5"}, Basis: "every stored checkpoint is what 3.7.1 and newer compute"},
			Mode:   "dedicated", File: "mm2.properties", Purpose: finding.PurposeInfo{Kind: "standby", Basis: "default"},
		})
	}
	return r
}

func healthyStages(flow string) []finding.StageStatus {
	return []finding.StageStatus{
		{Flow: flow, Stage: 0, Name: "replication", Status: "ok", Text: "12 partitions of 3 topics have their copy; 3 s behind at most", Facts: finding.NamedValues{{Name: "partitions", Value: 12}}},
		{Flow: flow, Stage: 1, Name: "offset-syncs", Status: "ok", Text: "12 partitions have syncs, the newest 3 s old", Facts: finding.NamedValues{{Name: "partitions", Value: 12}, {Name: "newestMs", Value: int64(3000)}}},
		{Flow: flow, Stage: 2, Name: "checkpoints", Status: "ok", Text: "4 groups, 36 partitions, the newest 9 s old"},
		{Flow: flow, Stage: 3, Name: "group offsets", Status: "ok", Text: "4 groups committed as translated"},
		{Flow: flow, Stage: 4, Name: "accuracy", Status: "ok", Text: "no offset is beyond its copy; at most 95 records are read again"},
	}
}

func partitionRow(group, topic string, part int32, u, c, t int64, status finding.PartitionStatus) finding.PartitionResult {
	return finding.PartitionResult{
		Flow: "a->b", Group: group, Topic: topic, TargetTopic: "a." + topic, TargetGroup: group, Partition: part, Disposition: finding.DispositionFaulty,
		Committed:  finding.CommittedOffsets{Source: snapshot.KnownFact(u), Target: snapshot.KnownFact(t)},
		Sync:       snapshot.KnownFact(finding.OffsetSyncRecord{Upstream: c - 1, Downstream: c - 1, Offset: 4}),
		Checkpoint: snapshot.KnownFact(finding.OffsetPair{Upstream: u, Downstream: c}), MM2Expected: snapshot.KnownFact(c), Duplicates: snapshot.KnownFact(max(u-t, 0)), SkippedRecords: snapshot.KnownFact[int64](0),
		ExactOffset: snapshot.UnknownFact[int64](&snapshot.UnknownReason{Code: "not-asked", Why: "records were not compared"}), Basis: "mm2", Status: status,
		Gone: snapshot.KnownFact[int64](0), Unreplicated: snapshot.AbsentFact[int64](), TargetState: "Stable",
	}
}

func broken() *finding.Report {
	r := envelope("a->b")
	r.Stages = healthyStages("a->b")
	r.Stages[3].Status, r.Stages[3].Text, r.Stages[3].Codes = "broken", "billing has members on b, 2 partitions are not written", []string{"MM2D-302"}
	r.Stages[4].Status, r.Stages[4].Text = "unknown", "billing: cannot be judged while link 3 is broken"
	part := []finding.Subject{{Group: "billing", Topic: "orders", Partition: ptr(int32(0))}, {Group: "billing", Topic: "orders", Partition: ptr(int32(1))}}
	r.Findings = []finding.Finding{{
		Code: 302, ID: "MM2D-302", CodeText: "MM2D-302", Slug: "group-active-on-target", Severity: finding.Error, Stage: finding.StageCommit, Flow: "a->b",
		Subject: part[0], Subjects: part, SubjectCount: 2,
		Observed:     finding.NamedValues{{Name: "sourceOffset", Value: int64(1000500)}, {Name: "checkpoint", Value: int64(1000405)}, {Name: "targetOffset", Value: int64(996900)}, {Name: "members", Value: 2}},
		Cause:        "billing has 2 members on b (client app-1 at 10.0.4.17), and MirrorMaker 2 writes offsets only for groups without members.",
		Consequence:  "The offset on b stays where those members commit; after a failover billing reads from there, not from its position on a.",
		Consequences: []finding.RelatedFinding{{Code: "MM2D-304", Slug: "target-behind-checkpoint", Severity: finding.Error, Subjects: part, Count: 2}},
		ConfirmCommands: []finding.SuggestedCommand{
			{Cluster: "b", Command: "kafka-consumer-groups.sh --bootstrap-server kafka-b1:9092 --describe --group billing --members", LookFor: "rows with a CONSUMER-ID"},
			{Cluster: "b", Command: "kafka-consumer-groups.sh --bootstrap-server kafka-b1:9092 --describe --group billing", LookFor: "CURRENT-OFFSET below 1000405"},
		},
		Fixes: []finding.Fix{{Mode: "kafka", Text: "Stop the consumers of billing on b; MirrorMaker 2 then writes its offsets by itself.", WaitSeconds: 60,
			Steps: []finding.FixStep{{Text: "Stop the application that uses group billing on b.", Interrupts: []string{"billing on b"}},
				{Text: "See that the group is empty:", Command: "kafka-consumer-groups.sh --bootstrap-server kafka-b1:9092 --describe --group billing --state"}}}},
		Docs: "docs/codes/MM2D-302.md",
	}}
	r.NotChecked = []finding.NotChecked{
		{Check: "MM2D-404", Flow: "a->b", Why: "records were not compared", Needs: "--records", Count: 2},
		{Check: "MM2D-602", Flow: "a->b", Why: "DescribeAcls on b: CLUSTER_AUTHORIZATION_FAILED, the principal may not list ACLs", Needs: "kafka-acls.sh --list by an administrator"},
	}
	ok := partitionRow("audit", "orders", 0, 500, 405, 405, finding.PartitionStatus{State: finding.PartitionOK})
	ok.Disposition = finding.DispositionExpected
	r.Partitions = []finding.PartitionResult{partitionRow("billing", "orders", 0, 1000500, 1000405, 996900, finding.PartitionStatus{Code: 302}), partitionRow("billing", "orders", 1, 900, 888, 12, finding.PartitionStatus{Code: 302}), ok}
	r.SkippedGroups = []finding.SkippedGroups{{Flow: "a->b", Reason: "excluded by default", Count: 2, Examples: []string{"console-consumer-1", "connect-mm2"}}}
	r.Summary = finding.Summary{Verdict: finding.VerdictBroken, FirstBrokenStage: finding.StageCommit, Errors: 1, NotChecked: 2, Groups: 4, Partitions: 36}
	r.Walks = []finding.Walk{tree()}
	return r
}

func healthy() *finding.Report {
	r := envelope("a->b")
	r.Stages = healthyStages("a->b")
	row := partitionRow("billing", "orders", 0, 500, 405, 405, finding.PartitionStatus{State: finding.PartitionOK})
	row.Disposition = finding.DispositionExpected
	r.Partitions = []finding.PartitionResult{row}
	r.Summary.Groups, r.Summary.Partitions = 4, 36
	return r
}

func unknown() *finding.Report {
	r := envelope("a->b")
	reason := &snapshot.UnknownReason{Code: "denied", Cluster: "b", API: "OffsetFetch", Why: "GROUP_AUTHORIZATION_FAILED: the doctor's user may not describe group billing"}
	r.Flows[0].Target.ClusterID = snapshot.UnknownFact[string](reason)
	r.Flows[0].MM2 = finding.MM2VersionInfo{}
	r.Flows[0].Mode, r.Flows[0].File = "discovered", ""
	r.Stages = healthyStages("a->b")
	r.Stages[3].Status, r.Stages[3].Text = "unknown", "offsets of billing on b may not be read"
	r.Stages[4].Status, r.Stages[4].Text = "moving", "cannot be judged from one look"
	r.Findings = []finding.Finding{{Code: 215, ID: "MM2D-215", CodeText: "MM2D-215", Slug: "group-never-committed", Severity: finding.Info, Stage: 2, Flow: "a->b",
		Subject: finding.Subject{Group: "idle-reader"}, SubjectCount: 1, Cause: "idle-reader exists on a and has never committed an offset, so there is nothing to translate."}}
	row := partitionRow("billing", "orders", 0, 500, 405, 0, finding.PartitionStatus{State: finding.PartitionUnknown})
	row.Disposition = finding.DispositionUnknown
	row.Committed.Target, row.Duplicates = snapshot.UnknownFact[int64](reason), snapshot.UnknownFact[int64](reason)
	row.Checkpoint = snapshot.AbsentFact[finding.OffsetPair]()
	row.Unknown = map[string]string{"exact": "read budget"}
	r.Partitions = []finding.PartitionResult{row}
	for i := range 3 {
		r.NotChecked = append(r.NotChecked, finding.NotChecked{Check: fmt.Sprintf("MM2D-30%d", 2+i), Flow: "a->b", Subject: &finding.Subject{Group: "billing", Topic: "orders", Partition: ptr(int32(0))}, Count: 4,
			Why: reason.String(), Needs: "kafka-acls.sh --bootstrap-server kafka-b1:9092 --add --allow-principal User:doctor --operation Describe --group billing"})
	}
	r.Summary = finding.Summary{Verdict: finding.VerdictUnknown, FirstBrokenStage: finding.StageNone, Infos: 1, NotChecked: 3, Groups: 1, Partitions: 1}
	return r
}

// many returns a report with two flows, hundreds of subjects, and several findings and fixes.
func many() *finding.Report {
	r := envelope("a->b", "b->a")
	r.Stages = append(healthyStages("a->b"), healthyStages("b->a")...)
	r.Stages[2].Status, r.Stages[2].Codes = "broken", []string{"MM2D-206", "MM2D-214"}
	r.Stages[2].Text = "240 of 300 group partitions have no checkpoint"
	r.Stages[8].Status, r.Stages[8].Codes, r.Stages[8].Text = "degraded", []string{"MM2D-203"}, "1 group is left out by groups.exclude"
	f := finding.Finding{Code: 206, ID: "MM2D-206", CodeText: "MM2D-206", Slug: "offset-before-oldest-sync", Severity: finding.Error, Stage: 2, Flow: "a->b", SubjectCount: 240,
		Observed: finding.NamedValues{{Name: "committed", Value: int64(12)}, {Name: "oldestSync", Value: int64(40000)}, {Name: "taskStartMs", Value: int64(1772460000000)}, {Name: "syncAgeMs", Value: int64(5400000)}},
		Cause:    "The committed offsets lie before the oldest offset sync that the checkpoint task has read since it started.",
		Bugs:     []string{"KAFKA-12468", "KAFKA-15905"},
		Fixes: []finding.Fix{{Mode: "connect", Text: "Let the groups commit once on new records.", WaitSeconds: 3600},
			{Mode: "dedicated", Text: "Keep more syncs and restart MirrorMaker 2.", WaitSeconds: 120, Steps: []finding.FixStep{
				{Text: "Keep the evidence first:", Command: "mm2doctor capture before.tar.gz mm2.properties"},
				{Text: "Set", Properties: finding.NamedValues{{Name: "a->b.offset.lag.max", Value: 0}, {Name: "offset-syncs.topic.replication.factor", Value: 3}}, File: "mm2.properties"},
				{Text: "Restart.", Interrupts: []string{"MirrorMaker 2 (a->b, b->a)"}, Destructive: true, Undo: "take the two lines out again and restart"}}}}}
	for i := range 100 {
		group, part := fmt.Sprintf("group-%02d", i/4), int32(i%4)
		f.Subjects = append(f.Subjects, finding.Subject{Group: group, Topic: "orders", Partition: &part})
	}
	f.Subject = f.Subjects[0]
	r.Findings = append(r.Findings, f)
	for i := range 7 {
		r.Findings = append(r.Findings, finding.Finding{Code: 203, ID: "MM2D-203", CodeText: "MM2D-203", Slug: "group-filtered-out", Severity: finding.Warning, Stage: 2, Flow: "b->a",
			Subject: finding.Subject{Group: fmt.Sprintf("team-%d", i), File: "mm2.properties", Line: 14 + i, Column: 1, Key: "b->a.groups.exclude"}, SubjectCount: 1,
			Cause: fmt.Sprintf("The pattern team-%d.* of groups.exclude matches the group.", i)})
	}
	for i := range 12 {
		r.Findings = append(r.Findings, finding.Finding{Code: 215, ID: "MM2D-215", CodeText: "MM2D-215", Slug: "group-never-committed", Severity: finding.Info, Stage: 2, Flow: "a->b",
			Subject: finding.Subject{Group: fmt.Sprintf("idle-%d", i)}, SubjectCount: 1, Cause: "There is nothing to translate."})
	}
	for i := range 120 {
		r.Partitions = append(r.Partitions, partitionRow(fmt.Sprintf("group-%02d", i/4), "orders", int32(i%4), 12, 40000, int64(i), finding.PartitionStatus{Code: 206}))
	}
	for i := range 12 {
		r.NotChecked = append(r.NotChecked, finding.NotChecked{Check: "MM2D-402", Why: fmt.Sprintf("reason %d", i)})
	}
	r.SkippedGroups = []finding.SkippedGroups{{Flow: "a->b", Reason: "groups of MirrorMaker 2 itself", Count: 9, Examples: []string{"connect-1", "connect-2"}}}
	r.Summary = finding.Summary{Verdict: finding.VerdictBroken, FirstBrokenStage: finding.StageCheckpoints, Errors: 1, Warnings: 7, NotChecked: 12, Groups: 75, Partitions: 300}
	return r
}

// hostile returns a report with names that are long, double-width, or contain terminal control sequences.
func hostile() *finding.Report {
	r := broken()
	long := "com.example.payments.settlement.reconciliation.events.v12.retry.dead-letter"
	names := []string{"訂單處理", "billing\x1b[2J\x07", "evil\u202egpj", long, "grün — größe", "bad\xffutf8"}
	r.Partitions = nil
	f := &r.Findings[0]
	f.Subjects = nil
	for i, n := range names {
		r.Partitions = append(r.Partitions, partitionRow(n, long, int32(i), 1234567890123, 1234567890000, 99, finding.PartitionStatus{Code: 302}))
		f.Subjects = append(f.Subjects, finding.Subject{Group: n, Topic: long, Partition: ptr(int32(i))})
	}
	f.Subject, f.SubjectCount = f.Subjects[0], len(f.Subjects)
	f.Cause = "Line one\nline two \x1b[31mred " + names[0] + " → ≤ 5 … “quoted”"
	f.ConfirmCommands[0].Command = "kafka-consumer-groups.sh --bootstrap-server kafka-b1:9092 --describe --group '訂單處理' \\\n  --members"
	return r
}

func tree() finding.Walk {
	return finding.Walk{Flow: "a->b", Steps: []finding.WalkStep{
		{Action: "write checkpoints", HasTrace: tristate.Yes},
		{Action: "commit group offsets on the target", Trace: "each checkpoint is committed", HasTrace: tristate.No, Codes: []string{"MM2D-302"},
			Needs: []finding.WalkNeed{{Text: "READ on group billing on b", State: "met"}}, UnlistedNeeds: 2},
		{Action: "store its source offsets", HasTrace: tristate.Unknown, Needs: []finding.WalkNeed{{Text: "quotas", State: "untested"}}},
	}}
}
