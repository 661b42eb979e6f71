package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var rerouted = check.Check{
	Code:          codes.CheckpointTopicUnknown,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:       isTransformed,
	SplitBy:       finding.PerTopic,
}.OnRow(findReroutedRecords)

func isTransformed(model *flow.Model, s flow.CheckSubject) bool {
	return s.Flow.HasTransforms() && flow.MayPassCheckpointFilters(model, s)
}

func findReroutedRecords(row flow.GroupPartition) check.Problem {
	evidence := row.Recreation()
	if !evidence.MayBeRerouted {
		return nil
	}
	isRouter := func(l snapshot.LintFinding) bool { return l.Slug == slugs.RecordsRerouted && l.Flow == row.Flow.Name() }
	return reroutedRecords{
		row:       row,
		beyondEnd: *evidence.BeyondTargetEnd,
		hasRouter: slices.ContainsFunc(row.Flow.Model.Snap.LintFindings.OrZero(), isRouter),
	}
}

// reroutedRecords is a partition whose records were replicated, but are not in the topic that its checkpoints name.
type reroutedRecords struct {
	row       flow.GroupPartition
	beyondEnd flow.SyncBeyondLogEnd
	hasRouter bool // a snapshot has the classes of transforms only in its lint findings
}

func (p reroutedRecords) Finding() *finding.Finding {
	row, own := p.row, p.row.SourceConnector()
	transforms := own.Setting(flow.SourceConnectorClass, mm2.KeyTransforms).OrZero().Value
	fd := &finding.Finding{
		Slug:  slugs.CheckpointTopicBypassed,
		Title: "A transform may send the records of {topic} elsewhere",
		Cause: fmt.Sprintf("a record was written at offset %d, but %s-%d ends at %d on %s. ",
			p.beyondEnd.Sync.Downstream, row.TargetTopicName, row.Part, p.beyondEnd.End, own.Target),
		Consequence: "The group's offsets are translated for " + row.TargetTopicName + ", which lacks the records. " +
			"On a renamed topic, auto.offset.reset decides where the group starts.",
	}
	if p.hasRouter {
		fd.Cause += "The source connector's transforms (" + transforms + ") include a router, which checkpoints do not follow"
	} else {
		fd.Cause += "Either the source connector's transforms (" + transforms + ") rename the topic, or it was recreated"
	}
	fd.AddEvidence(mm2.KeyTransforms, transforms)
	fd.Confirm(p.showTransforms())
	return fd
}

func (p reroutedRecords) showTransforms() finding.SuggestedCommand {
	return repair.ShowConnectorConfigCommand(p.row.SourceConnector(), flow.SourceConnectorClass, "a transform that changes the topic")
}

func (p reroutedRecords) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	text := "If a transform renames " + p.row.TargetTopicName + ", replace it with a replication.policy.class on all " +
		"connectors that gives the same name. Do not reset the connector's offsets: the renamed topic would get every record twice."
	usePolicy := repair.Fix{
		Text:                text,
		Steps:               []repair.Step{repair.ManualStep{Text: "show the source connector's transforms", Command: p.showTransforms().Command}},
		WaitMs:              repair.RestartToFirstCommitMs(f),
		RestartsSourceTasks: true,
	}
	if p.hasRouter {
		return []repair.Fix{usePolicy}
	}
	return []repair.Fix{usePolicy, repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, m.GroupPartitions()))}
}
