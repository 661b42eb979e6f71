package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
)

// Objection is what the checks hold against a Decision. That MirrorMaker 2 will not finish its work can follow from
// any of them, such as from a failed task or a missing ACL, and from the severity that the user gives a finding.
type Objection int

const (
	NoObjection Objection = iota
	// NotChecked means that the checks which tell a broken flow from a new one could not run.
	NotChecked
	// Question means that no offset will come, and that only the operator knows whether the group needs one.
	Question
	// SubscriptionInQuestion means that the group may subscribe to topics that the flow no longer writes.
	SubscriptionInQuestion
	// Info, Warning and Fault stand for a finding of info, warning or error severity that explains the partition's state.
	Info
	Warning
	Fault
	// FaultOfCommit is a Fault that keeps only offsets from the target, and no record.
	FaultOfCommit
	// NoStreamsState is the fault that a Kafka Streams application would lack its changelog topics.
	NoStreamsState
)

// Worsen is the only way in which findings bear on an outcome. It withdraws the expectation that MirrorMaker 2 will
// catch up. If it changes an unknown or bad outcome, then to a fault or a stall, so it never makes a group healthy.
func (d Decision) Worsen(objection Objection) Decision {
	row, prediction := d.row, Predict(d.row)
	switch {
	case objection == NoObjection, objection != NoStreamsState && LeftoverOf(row) != NoLeftover:
		return d
	case objection == NoStreamsState:
		return d.with(finding.OutcomeRecordsMissing, &finding.ResumePoint{
			Why:        "its changelog topics are not replicated",
			Loss:       prediction.lossWithoutOffset(),
			LacksState: true,
		})
	case objection == FaultOfCommit && row.TargetPartition().Absent():
		return d.with(finding.OutcomeNoOffset, &finding.ResumePoint{Why: d.Assessment.Note, Loss: finding.Loss{Unreplicated: prediction.Unreplicated}})
	case objection == Fault, objection == FaultOfCommit:
		return d.withFault()
	case objection == SubscriptionInQuestion && d.Outcome == finding.OutcomeResumes:
		return d.unknown("it may still subscribe to the topics of an earlier alias, which get no more records")
	case objection == SubscriptionInQuestion:
		return d
	case objection == Question && prediction.Outcome == finding.OutcomeNoOffset && !prediction.LacksRecords():
		return d.unknownWithoutOffset()
	case isJudgedByRecords(row) || !prediction.lacksOffsetOrRecords() || d.Assessment.Status == finding.PartitionPending:
		return d
	case objection == Warning || objection == Question || prediction.LacksRecords():
		resume := prediction.ResumePoint
		resume.Stalled = d.Assessment.Status == finding.PartitionUnknown
		return d.with(prediction.Outcome, &resume)
	case objection == NotChecked:
		return d.unknownWithoutOffset()
	case d.Outcome == finding.OutcomeResumes: // with a finding, the lack of an offset no longer counts as harmless
		return d.awaitingOffset()
	}
	return d
}

// withFault returns the outcome if no further records, checkpoints or commits can be expected.
func (d Decision) withFault() Decision {
	row, prediction := d.row, Predict(d.row)
	backlog := activity.Progress(row)
	switch {
	case prediction.Outcome == finding.OutcomeNoOffset && backlog.HasDatedBacklog() && backlog.WasNeverReplicated:
		return d.with(finding.OutcomeRecordsMissing, &finding.ResumePoint{
			Why:  fmt.Sprintf("%s-%d has %s, and none has been replicated", row.Topic, row.Part, activity.FormatBacklog(backlog)),
			Loss: prediction.lossWithoutOffset(),
		})
	case loops.Of(row.Flow).RunsIn(row.Topic) && (isJudgedByRecords(row) || prediction.Outcome == finding.OutcomeResumes):
		return d.with(finding.OutcomeDuplicates, &finding.ResumePoint{
			Why:  row.Topic + " is replicated in a loop",
			Loss: finding.Loss{Missing: prediction.Missing, MayBeHarmless: prediction.MayBeHarmless},
		})
	case isJudgedByRecords(row):
		return d
	case prediction.Outcome != finding.OutcomeResumes:
		return d.with(prediction.Outcome, &prediction.ResumePoint)
	case ExceedsDuplicatesLimit(row):
		return d.withTooManyDuplicates(prediction.ResumePoint)
	case awaitsRecords(row):
		return d.with(pendingOutcome(row, describeLag(row), true))
	}
	return d
}

// lossWithoutOffset returns the parts of the loss that hold wherever the group starts.
func (p *Prediction) lossWithoutOffset() finding.Loss {
	lost := p.Loss
	lost.Skipped = nil
	return lost
}
