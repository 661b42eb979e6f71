package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// breakage is what a code declares that its findings break, and for which rows.
type breakage struct {
	code      finding.Code
	link      finding.Stage
	reach     codes.Reach
	symptomOf codes.Reach
	concerns  func(flow.GroupPartition) bool // may be nil
}

const (
	stops      = codes.Stops
	checkpoint = finding.StageCheckpoints
)

// concernedRows narrows the rows that a finding breaks, where they are not all those of its flow, topic or group.
var concernedRows = map[finding.Code]func(flow.GroupPartition) bool{
	codes.OffsetSyncsNotCompacted:   isNotUnderWay,
	codes.OffsetSyncRewound:         syncs.IsBehindRewind,
	codes.OffsetSyncsTwice:          syncs.NeedsOtherTopic,
	codes.SourceConnectorNotWorking: isOfStoppedConnector,
	codes.InternalTopicFragile:      isNotUnderWay,
	codes.RecordsRejected:           isOfFailedTask,
	codes.RecordsArriveTwice:        hasSeveralSourceConnectors,
	codes.PartitionCountDiffers:     lacksTargetPartition,
}

// breakages is in the order of the links, and within a link, of cause and effect.
var breakages = lists.Map(codes.InChainOrder(), func(d codes.Declaration) breakage {
	return breakage{d.Code, d.Breaks.Link, d.Breaks.Reach, d.Breaks.SymptomOf, concernedRows[d.Code]}
})

var breakageOf = func() map[finding.Code]breakage {
	byCode := map[finding.Code]breakage{}
	for _, b := range breakages {
		byCode[b.code] = b
	}
	return byCode
}()

// concernsRow reports whether a finding on the row's flow, topic or group can be about that row.
func concernsRow(fd *finding.Finding, row flow.GroupPartition) bool {
	concerns := breakageOf[fd.Code].concerns
	return fd.Slug != slugs.UnseenOppositeFlow && (concerns == nil || concerns(row))
}

// earlierBreakages returns what explains a symptom by the order of the links alone.
func earlierBreakages(symptom finding.Code) (causes []possibleCause) {
	concernsEffect := func(cause, effect *candidate) bool {
		row := effect.subject.Row
		if !row.IsSet() || row.Group == "" {
			return true
		}
		isOlder := symptom == codes.TooManyDuplicates && breakageOf[cause.finding.Code].reach == stops && outcome.WasFrozenBeforeStop(row)
		return concernsRow(cause.finding, row) && !isOlder
	}
	least := breakageOf[symptom].symptomOf
	for _, b := range breakages {
		if b.code == symptom || least == 0 {
			break
		}
		if b.reach >= least {
			causes = append(causes, possibleCause{b.code, concernsEffect})
		}
	}
	return causes
}

func isOfFailedTask(row flow.GroupPartition) bool { return !activity.HasOutlivedFailedTasks(row) }

func isOfStoppedConnector(row flow.GroupPartition) bool {
	isOfOtherConnector := activity.StatusOf(row.Flow).IsReplicationDown() && !activity.StatusOf(row.SourceConnector()).IsReplicationDown()
	return !isOfOtherConnector && isOfFailedTask(row)
}

func lacksTargetPartition(row flow.GroupPartition) bool { return !row.TargetPartition().Known() }

func hasSeveralSourceConnectors(row flow.GroupPartition) bool {
	return len(row.Flow.SourceConnectorsOf(row.Topic)) != 1
}

// isNotUnderWay is for a risk, which marks only the groups for which it may have come true.
func isNotUnderWay(row flow.GroupPartition) bool {
	isOverdue := func(stage finding.Stage) bool { return standing.ChainOf(row).At(stage).IsOverdue() }
	return !row.Checkpoint().Known() || slices.ContainsFunc(standing.Stages, isOverdue)
}
