package causes

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// This file decides which problems in the configuration are shown without -v, although no finding about the clusters
// names them as its cause.

// severityAsStartupError returns the severity of the gravest symptom if l can keep a connector from starting, and that
// connector has never written anything. Otherwise it returns 0.
func (e *explainer) severityAsStartupError(l *lintFinding, clusterFindings []*candidate) (severity finding.Severity) {
	mayPreventStart := l.candidate.finding.Severity == finding.Error && l.rule().Has(finding.MayPreventStart)
	if !mayPreventStart || l.isShownAsCause || l.original.SuppressionReason != "" {
		return 0
	}
	for _, f := range e.model.Flows {
		if !l.appliesToFlow(f.Name()) || l.isSettingOverriddenIn(f) || !l.concernsSilentConnector(f) {
			continue
		}
		severity = max(severity, finding.Warning)
		if lint.IsAboutLogin(l.original) { // a connector without a usable login never starts
			severity = finding.Error
		}
		for _, c := range clusterFindings {
			if c.finding.Flow == f.Name() && !c.finding.IsInconclusive() {
				severity = max(severity, c.finding.Severity)
			}
		}
	}
	return severity
}

// concernsSilentConnector reports whether a connector that may read l's setting is known never to have written to its
// internal topic. A setting of the worker or of a client may concern any connector.
func (l *lintFinding) concernsSilentConnector(f *flow.Flow) bool {
	readers := connectorsReading(l.original.Setting)
	mayBeReadBy := func(connector string) bool { return len(readers) == 0 || slices.Contains(readers, connector) }
	syncs, hasSyncsTopic := f.Syncs.Value()
	checkpoints, hasCheckpointsTopic := f.CheckpointSummary.Value()
	lacksSyncs := f.Syncs.Absent() || hasSyncsTopic && syncs.End == 0 && syncs.Records == 0
	lacksCheckpoints := f.CheckpointSummary.Absent() || hasCheckpointsTopic && checkpoints.End == 0 && checkpoints.Records == 0
	return lacksSyncs && mayBeReadBy(flow.SourceConnectorClass) || lacksCheckpoints && mayBeReadBy(flow.CheckpointConnectorClass)
}

// leavesNoGroup reports whether l is a mistake in a group filter of a flow whose filters exclude every consumer.
func (e *explainer) leavesNoGroup(l *lintFinding) bool {
	isOfGroupFilter := l.original.Setting == mm2.KeyGroups || l.original.Setting == mm2.KeyGroupsExclude
	isMisread := l.rule().Has(finding.MayPreventStart) || l.rule().Has(finding.NarrowsFilter)
	return isOfGroupFilter && isMisread && slices.ContainsFunc(e.model.Flows, func(f *flow.Flow) bool {
		return l.appliesToFlow(f.Name()) && !l.isSettingOverriddenIn(f) && len(f.GroupPartitions) == 0 && len(standing.RosterOf(f).Excluded) > 0
	})
}

// isKeyIgnored reports whether a finding is about a key that MirrorMaker 2 does not read.
func isKeyIgnored(f *finding.Finding) bool {
	return f.Code == codes.UnknownKey || f.Code == codes.NoEffectKey
}

// isAboutHeaders reports whether a finding is about the header converter, whose effect no offset shows.
func isAboutHeaders(f *finding.Finding) bool {
	isOfConverter := f.Slug == slugs.ConverterMissing || f.Slug == slugs.NonBytearrayConverter
	return isOfConverter && strings.HasSuffix(f.Subject.Key, mm2.KeyHeaderConverter)
}

// disablesAJob reports whether the lint finding is about an interval of a job that a failover depends on, and that is negative
// or was meant in milliseconds. The scheduler of a connector then never runs that job again, or only after hours.
func (l *lintFinding) disablesAJob() bool {
	f, key := l.candidate.subject.Flow, l.original.Setting
	connector, isNeeded := outcome.ConnectorOfInterval[key]
	if !isNeeded || f == nil {
		return false
	}
	return l.original.Slug == slugs.IntervalUnitSuspect || strings.HasPrefix(strings.TrimSpace(f.Setting(connector, key).OrZero().Value), "-")
}

// IsUnintendedSetting reports whether a finding is about a setting that does not do what its author wanted, unseen by any offset.
func IsUnintendedSetting(f *finding.Finding) bool {
	// The connectors of a resource that the operator rejects go on with their earlier settings.
	isRejectedByOperator := f.Slug == slugs.MalformedValue && strings.HasPrefix(f.Subject.Key, "spec.")
	return isKeyIgnored(f) || f.Slug == slugs.StrimziUnknownField || f.Slug == slugs.MalformedLine || isRejectedByOperator || isAboutHeaders(f)
}
