package causes

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/chain"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// FaultsOf returns the severity of the gravest finding that breaks each link of a row.
func (d *Diagnosis) FaultsOf(r Row) chain.Faults {
	row, faults := r.Partition, chain.Faults{}
	for _, fd := range check.Covering(d.faults(), check.KeyOfRow(row)) {
		isOnlyRisk := isBackgroundFinding(fd) || isRiskToRecords(fd) || !concernsRow(fd, row)
		if fd.Code == r.Result.Status.Code || !isOnlyRisk {
			stage := stageOfBrokenLink(fd, row)
			faults[stage] = max(faults[stage], fd.Severity)
		}
	}
	return faults
}

// faultsBySubject returns the warnings and errors, including those that are listed under a cause.
func (p *Problems) faultsBySubject() map[check.Key][]*finding.Finding {
	faults := map[check.Key][]*finding.Finding{}
	for _, c := range p.candidates {
		fd := c.finding
		breaksNoLink := fd.Severity < finding.Warning || fd.Kind == check.KindGap
		if breaksNoLink || fd.IsLikely || fd.IsInconclusive() || c.rootCause().acceptReason != "" {
			continue
		}
		subjects := fd.Subjects
		if len(subjects) == 0 {
			subjects = []finding.Subject{fd.Subject}
		}
		for _, s := range subjects {
			key := check.KeyOf(fd.Flow, s)
			faults[key] = append(faults[key], fd)
		}
	}
	return faults
}

// stageOfBrokenLink is the finding's stage, except that a topic filter which has stopped the records breaks replication first.
func stageOfBrokenLink(fd *finding.Finding, row flow.GroupPartition) finding.Stage {
	if fd.Code == codes.GroupTopicFilteredOut && activity.CountStoppedByFilter(row) != nil {
		return finding.StageReplication
	}
	return fd.Stage
}
