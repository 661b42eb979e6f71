package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file keeps the log, the walk and the linter from asking for what a flow is not meant to do.

// dropFindingsAgainstPurpose applies detect.IsAgainstPurpose to what the log and the walk have found, for which no check was asked.
func (e *explainer) dropFindingsAgainstPurpose() {
	isDropped := func(c *candidate) bool {
		f := c.subject.Flow
		stopsRecords := c.isUnmetNeed && c.finding.Code == codes.OffsetSyncsMissing // the source connector creates that topic first
		if f == nil || standing.Of(f).Judged != standing.ByRecordsAlone || c.finding.Kind == detect.KindExpected || stopsRecords {
			return false
		}
		return detect.IsAgainstPurpose(c.finding.Code, f) && standing.Of(f).Departure.Stop != standing.Retired || c.isOfCheckpointConnector()
	}
	e.candidates = slices.DeleteFunc(e.candidates, isDropped)
	e.logFindings = slices.DeleteFunc(e.logFindings, isDropped)
	for _, c := range e.candidates {
		c.explanations = slices.DeleteFunc(c.explanations, func(x explanation) bool { return x.origin != nil && isDropped(x.origin) })
	}
}

// isOfCheckpointConnector takes a finding whose code does not say which connector it is about.
func (c *candidate) isOfCheckpointConnector() bool {
	fd, f := c.finding, c.subject.Flow
	switch {
	case c.logged != nil:
		return slices.Equal(c.logged.Connectors(f), []string{flow.CheckpointConnectorClass})
	case fd.Code == codes.KnownBug:
		return !slices.ContainsFunc(fd.Bugs, mayHarmRecords)
	}
	return fd.Code == codes.TroubleInLog && slices.Contains(linesOfCheckpointConnector, fd.Kind)
}

var linesOfCheckpointConnector = []string{
	mm2.LineTargetGroupActive, mm2.LineCommitRefused, mm2.LineSyncStoreLoadFailed, mm2.LineGroupLoadTimedOut,
	mm2.LineGroupLoadFailed, mm2.LineOffsetFetchFailed,
}

func mayHarmRecords(bugID string) bool {
	bug, isKnown := bugs.Lookup(bugID)
	return !isKnown || !bug.Component.IsOnlyForOffsets()
}

// isUnwantedMistake reports whether a finding of the linter is only about group offsets, in flows whose offsets are not judged.
func (e *explainer) isUnwantedMistake(l snapshot.LintFinding) bool {
	isOfCheckpoints := slices.Equal(connectorsReading(l.Setting), []string{flow.CheckpointConnectorClass})
	if !isOfCheckpoints && !finding.LintRuleOf(l.Slug).Has(finding.OnlyOffsets) {
		return false
	}
	flows := slices.DeleteFunc(slices.Clone(e.model.Flows), func(f *flow.Flow) bool { return l.Flow != "" && l.Flow != f.Name() })
	return len(flows) > 0 && len(slices.DeleteFunc(flows, isJudgedByRecordsAlone)) == 0
}

// ignoredOffsetSync returns the finding that the flow syncs no group offsets, if the operator ignores it. Otherwise it returns nil.
func (p *Problems) ignoredOffsetSync(f *flow.Flow) *candidate {
	for _, c := range p.candidates {
		isSwitchedOff := c.finding.Code == codes.CheckpointConnectorNotWorking || c.finding.Code == codes.GroupOffsetSyncDisabled
		if c.subject.Flow == f && isSwitchedOff && c.rootCause().acceptReason != "" {
			return c.rootCause()
		}
	}
	return nil
}

func isJudgedByRecordsAlone(f *flow.Flow) bool {
	return standing.Of(f).Judged == standing.ByRecordsAlone
}
