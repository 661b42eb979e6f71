package engine

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// codesBySetting maps a setting to the problems on the running clusters (as finding codes) that a wrong value can cause.
var codesBySetting = map[string][]finding.Code{
	"enabled":                      {codes.FlowNotFound},
	mm2.KeySyncGroupOffsetsEnabled: {codes.GroupOffsetSyncDisabled},
	mm2.KeyEmitCheckpointsEnabled:  {codes.CheckpointConnectorNotWorking, codes.CheckpointsMissing, codes.CheckpointsEmpty},
	mm2.KeyEmitOffsetSyncsEnabled:  {codes.OffsetSyncsDisabled, codes.OffsetSyncsMissing, codes.NoSyncForPartition},
	mm2.KeyOffsetSyncsLocation:     {codes.LocationMismatch, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.OffsetSyncsTwice},
	mm2.KeyGroups:                  {codes.GroupFilteredOut, codes.CheckpointsEmpty, codes.CheckpointConnectorNotWorking},
	mm2.KeyGroupsExclude:           {codes.GroupFilteredOut, codes.CheckpointsEmpty, codes.CheckpointConnectorNotWorking},
	mm2.KeyTopics:                  {codes.GroupTopicFilteredOut, codes.TopicNotReplicated},
	mm2.KeyTopicsExclude:           {codes.GroupTopicFilteredOut, codes.TopicNotReplicated},
	mm2.KeyTasksMax:                {codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking},
	"replication.policy.class":     {codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.TopicNotReplicated, codes.CheckpointsMissing},
	"replication.policy.separator": {codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.TopicNotReplicated, codes.CheckpointsMissing},
	"replication.policy.internal.topic.separator.enabled": {codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.CheckpointsMissing},
	"source.cluster.alias":                                {codes.LocationMismatch, codes.OffsetSyncsWrongAlias, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.OffsetSyncsTwice, codes.CheckpointsMissing},
	"target.cluster.alias":                                {codes.LocationMismatch, codes.OffsetSyncsWrongAlias, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.OffsetSyncsTwice, codes.CheckpointsMissing},
}

// codesByLintRule maps a lint rule that involves several settings to the problems (as finding codes) that a violation can cause.
var codesByLintRule = map[finding.Slug][]finding.Code{
	slugs.MalformedFlowKey:           {codes.FlowNotFound},
	slugs.UnknownAliasInFlow:         {codes.FlowNotFound},
	slugs.ClustersMissing:            {codes.FlowNotFound},
	slugs.BlankAlias:                 {codes.OffsetSyncsTwice, codes.OffsetSyncsMissing},
	slugs.AliasOverride:              {codes.LocationMismatch, codes.OffsetSyncsWrongAlias, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.OffsetSyncsTwice, codes.CheckpointsMissing},
	slugs.GroupOffsetSyncUnsupported: {codes.GroupOffsetSyncDisabled},
	slugs.LegacyPolicyClass:          {codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice},
	slugs.SeparatorMismatch:          {codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.CheckpointsMissing},
	slugs.PolicyMismatch:             {codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.CheckpointsMissing},
	slugs.IdentityLoop:               {codes.FailbackReinjects},
	slugs.IdentityFanIn:              {codes.GroupWrittenByTwoFlows},
	slugs.OffsetSyncsConflict:        {codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking, codes.TopicNotReplicated, codes.OffsetSyncsMissing, codes.CheckpointsMissing},
}

// fixFirstRules lists lint rules about a value that MirrorMaker 2 misreads or rejects. Their fix is listed first, because the other fixes
// assume a valid value.
var fixFirstRules = []finding.Slug{slugs.QuotedValue, slugs.CommentAfterValue, slugs.MalformedValue, slugs.OffsetSyncsConflict}

// latentRiskRules lists lint rules about problems that may only show later. They remain warnings even if the flow currently works.
var latentRiskRules = []finding.Slug{slugs.RefreshDisabled, slugs.IdentityLoop, slugs.IdentityFanIn, slugs.WorkerGroupCollision, slugs.ErrorsTolerated, slugs.StrimziNotReady}

type lintFinding struct {
	original  snapshot.LintFinding
	candidate *candidate
	used      bool
}

// mergeLintFindings attaches findings about the configuration file to findings about the running clusters, as their cause or file location.
// The remaining ones are listed separately, mostly as info: a working flow is healthy whatever its file contains.
func (e *engine) mergeLintFindings() {
	rs, st := e.model.Snap.LintFindings.Get()
	if st != snapshot.Known {
		rs = lint.ToSnapshotFindings(lint.RunOnSnapshot(e.model.Snap.Flows, mm2.LowestApacheReleaseOf(e.model.Snap.MM2Version)), func(*finding.Finding) string { return "" })
	}
	var all []*lintFinding
	for _, r := range rs {
		if r.Flow == "" || slices.ContainsFunc(e.model.Flows, func(f *flow.Flow) bool { return f.Name() == r.Flow }) || slices.ContainsFunc(e.candidates, func(x *candidate) bool { return x.finding.Flow == r.Flow }) {
			all = append(all, &lintFinding{original: r, candidate: e.candidateFromLintFinding(r)})
		}
	}
	chain := e.candidates
	for _, m := range all {
		e.addAsCause(m, chain)
	}
	for _, m := range all {
		e.mergeSameCode(m, chain) // a finding keeps the first file location it gets, so addAsCause must run first
	}
	for _, m := range all {
		if !m.used && m.original.SuppressionReason == "" && e.shouldList(m, chain) {
			m.candidate.finding.Fixes = withRestartStep(m.candidate.finding.Fixes, m.candidate.subject.Flow)
			e.candidates = append(e.candidates, m.candidate)
		}
	}
}

func (e *engine) candidateFromLintFinding(r snapshot.LintFinding) *candidate {
	code := finding.Code(r.Code)
	f := &finding.Finding{
		Code:         code,
		ID:           code.String(),
		CodeText:     code.String(),
		Slug:         r.Slug,
		Severity:     severityNamed(r.Severity),
		Stage:        finding.StageNone,
		Flow:         r.Flow,
		SubjectCount: 1,
		Subject:      finding.Subject{File: r.File, Line: r.Line, Column: r.Column, Key: r.Key, Connector: r.Connector},
		Cause:        r.Cause,
		Consequence:  r.Consequence,
		Bugs:         r.Bugs,
		Docs:         "docs/codes/" + code.String() + ".md",
	}
	for _, x := range r.Fixes {
		fix := finding.Fix{Mode: x.Mode, Text: x.Text}
		if x.Where != "" {
			fix.Steps = []finding.FixStep{{Text: x.Where, File: x.File, Properties: x.Properties}}
		}
		f.Fixes = append(f.Fixes, fix)
	}
	out := &candidate{finding: f, check: &check.Check{Code: code, Granularity: finding.PerSnapshot}}
	for _, fl := range e.model.Flows {
		if fl.Name() == r.Flow {
			out.subject.Flow, out.check.Granularity = fl, finding.PerFlow
		}
	}
	return out
}

func severityNamed(text string) finding.Severity {
	for _, s := range []finding.Severity{finding.Info, finding.Warning, finding.Error} {
		if s.String() == text {
			return s
		}
	}
	return finding.Info
}

// mergeSameCode copies a lint finding's file location and suppression reason to the cluster findings that have the same code.
func (e *engine) mergeSameCode(m *lintFinding, chain []*candidate) {
	if m.code() == codes.KnownBug && e.model.IsFromPaste() {
		return // it lists the bugs of the release, and its location has nothing to do with the one that was found
	}
	for _, x := range chain {
		if x.finding.Code != m.code() || m.original.Flow != "" && x.finding.Flow != m.original.Flow {
			continue
		}
		m.used = true
		if s := &x.finding.Subject; s.File == "" && m.original.File != "" {
			s.File, s.Line, s.Column, s.Key = m.original.File, m.original.Line, m.original.Column, cmp.Or(s.Key, m.original.Key)
		}
		if x.finding.Slug == m.original.Slug && x.acceptReason == "" {
			x.acceptReason = m.original.SuppressionReason
		}
	}
}

// addAsCause records a problem in the configuration file as the cause of the cluster findings that it can produce.
func (e *engine) addAsCause(m *lintFinding, chain []*candidate) {
	if m.original.SuppressionReason != "" || m.hasLiveCheck() {
		return
	}
	effects := codesByLintRule[m.original.Slug]
	if m.candidate.finding.Severity > finding.Info {
		effects = slices.Concat(effects, codesBySetting[m.original.Setting])
	}
	refusesValue := m.candidate.finding.Severity == finding.Error && slices.Contains(fixFirstRules, m.original.Slug)
	if refusesValue && slices.Contains(connectorsReading(m.original.Setting), flow.CheckpointConnectorClass) {
		effects = slices.Concat(effects, []finding.Code{codes.CheckpointConnectorNotWorking})
	}
	for _, x := range chain {
		if !slices.Contains(effects, x.finding.Code) || m.original.Flow != "" && x.finding.Flow != "" && x.finding.Flow != m.original.Flow || !e.canLintFindingHaveCaused(m, x) {
			continue
		}
		m.used = true
		c := m.candidate.finding
		x.finding.CausedBy = append(x.finding.CausedBy, finding.RelatedFinding{
			Code:     c.CodeText,
			Slug:     c.Slug,
			Severity: c.Severity,
			Subjects: []finding.Subject{c.Subject},
			Count:    1,
			Cause:    c.Cause,
		})
		if s := &x.finding.Subject; s.File == "" {
			s.File, s.Line, s.Column, s.Key = m.original.File, m.original.Line, m.original.Column, cmp.Or(s.Key, m.original.Key)
		}
		hasSteps := len(c.Fixes) > 0 && len(c.Fixes[0].Steps) > 0
		// Outside dedicated mode, a lint fix goes before the existing fixes only if it has steps.
		inOneFile := repair.DeploymentMode(x.subject.Flow) == mm2.ModeDedicated
		if (c.Code == codes.UnknownKey || c.Code == codes.NoEffectKey || slices.Contains(fixFirstRules, c.Slug)) && (hasSteps || inOneFile) {
			x.finding.Fixes = slices.Concat(withRestartStep(c.Fixes, x.subject.Flow), x.finding.Fixes)
		}
	}
}

// withRestartStep appends a restart to fixes that edit the properties file of a dedicated MirrorMaker 2.
func withRestartStep(fixes []finding.Fix, f *flow.Flow) []finding.Fix {
	out := slices.Clone(fixes)
	for i := range out {
		if len(out[i].Steps) > 0 && f != nil && f.Mode == mm2.ModeDedicated {
			out[i].WaitSeconds = int(repair.RestartToFirstCommitMs(f) / 1000)
			out[i].Steps = slices.Concat(out[i].Steps, repair.RenderSteps(f, repair.RestartStep(flow.SourceAndCheckpointConnectors)))
			written := slices.Clone(out[i].Steps[0].Properties)
			for k := range written {
				written[k].Value = repair.EscapePropertyValue(written[k].Value)
			}
			out[i].Steps[0].Properties = written
		}
	}
	return out
}

// withModeAndWaitOf returns a copy of lintFixes with Mode and WaitSeconds taken from checkFixes[0].
func withModeAndWaitOf(lintFixes, checkFixes []finding.Fix) []finding.Fix {
	out := slices.Clone(lintFixes)
	for i := range out {
		if len(checkFixes) > 0 {
			out[i].Mode, out[i].WaitSeconds = checkFixes[0].Mode, checkFixes[0].WaitSeconds
		}
	}
	return out
}

// canLintFindingHaveCaused reports whether lint finding m can have caused x. It is false if the connector takes m's setting from another place.
func (e *engine) canLintFindingHaveCaused(m *lintFinding, x *candidate) bool {
	if m.original.Setting == "" || x.subject.Flow == nil {
		return true
	}
	for _, c := range connectorsReading(m.original.Setting) {
		v, st := x.subject.Flow.Settings().Get(c, m.original.Setting).Get()
		if st == snapshot.Known && !v.Default && (v.File != m.original.File || v.Line != m.original.Line) && v.File != "" {
			return false
		}
	}
	return true
}

func connectorsReading(setting string) []string {
	var out []string
	k, _ := conf.LookupMM2Key(setting)
	for name, component := range map[string]conf.Component{
		flow.SourceConnectorClass:     conf.SourceConnector,
		flow.CheckpointConnectorClass: conf.CheckpointConnector,
		flow.HeartbeatConnectorClass:  conf.HeartbeatConnector,
	} {
		if k.ReadBy&component != 0 {
			out = append(out, name)
		}
	}
	return out
}

// runsWithSetting reports whether the running MirrorMaker 2 takes the setting in m from the linted file. It assumes so if that is unknown.
func (e *engine) runsWithSetting(m *lintFinding) bool {
	f := m.candidate.subject.Flow
	if m.original.Setting == "" || f == nil || m.original.File == "" {
		return true
	}
	for _, c := range connectorsReading(m.original.Setting) {
		if v, st := f.Settings().Get(c, m.original.Setting).Get(); st == snapshot.Known && v.File != m.original.File {
			return false // the running connector takes this setting from elsewhere
		}
	}
	return true
}

// shouldList decides whether to report a lint finding that explains none of the problems found on the clusters, and may lower its severity.
// It drops the finding if a check with the same finding code has already examined the clusters.
func (e *engine) shouldList(m *lintFinding, chain []*candidate) bool {
	if m.candidate.finding.Severity == finding.Info || m.code() == codes.KnownBug || m.hasLiveCheck() && e.coveredByCheck(m) {
		return false
	}
	if m.code() == codes.GroupTopicFilteredOut && slices.ContainsFunc(chain, func(x *candidate) bool { return x.finding.Kind == replication.KindInternalName }) {
		return false // no change to the filters would help
	}
	troubled := slices.ContainsFunc(chain, func(x *candidate) bool {
		return x.finding.Severity > finding.Info && !finding.IsConnectionCode(x.finding.Code) && (m.original.Flow == "" || x.finding.Flow == m.original.Flow)
	})
	breaksChain := m.code() == codes.GroupOffsetSyncDisabled || codesByLintRule[m.original.Slug] != nil || m.candidate.finding.Severity == finding.Error && (m.hasLiveCheck() || codesBySetting[m.original.Setting] != nil)
	if e.model.IsFromPaste() && breaksChain && !slices.ContainsFunc(e.model.Flows, func(f *flow.Flow) bool { return f.CheckpointTopicSummary().Known() }) {
		m.candidate.finding.Severity = finding.Warning // the pasted CLI output has no checkpoints to show that the flow works
		return true
	}
	if f := m.candidate.subject.Flow; f != nil && isLogOnlyEvidence(f) && e.findCandidate(f, isLoggedProblem) != nil {
		m.candidate.finding.Severity = finding.Warning // the log shows a failure, and nothing rules this out as its cause
		return true
	}
	if !(slices.Contains(latentRiskRules, m.original.Slug) && e.runsWithSetting(m)) && !(troubled && m.candidate.finding.Severity == finding.Error) {
		m.candidate.finding.Severity = finding.Info
	}
	m.candidate.finding.Severity = min(m.candidate.finding.Severity, finding.Warning)
	return true
}

func isLoggedProblem(fd *finding.Finding) bool { return fd.Log != "" && fd.Severity > finding.Info }

// coveredByCheck reports whether the runtime check with the lint finding's code has run, or a connection failure is already reported.
func (e *engine) coveredByCheck(m *lintFinding) bool {
	if m.code() == codes.FlowNotFound || slices.ContainsFunc(e.candidates, func(x *candidate) bool { return finding.IsConnectionCode(x.finding.Code) }) {
		return true
	}
	rows := false
	for _, f := range e.model.Flows {
		rows = rows || (m.original.Flow == "" || f.Name() == m.original.Flow) && len(f.GroupPartitions) > 0
	}
	isOfFlow := func(s skip) bool { return m.original.Flow == "" || s.Flow == nil || s.Flow.Name() == m.original.Flow }
	return rows && !slices.ContainsFunc(e.skips, func(c skippedCheck) bool {
		return int(c.Code) == m.original.Code && slices.ContainsFunc(c.skips, isOfFlow)
	})
}

func (e *engine) applyUserOverrides(o Options) {
	for _, x := range e.candidates {
		if x.cause != nil {
			continue
		}
		if x.acceptReason == "" && o.AcceptReason != nil {
			x.acceptReason = o.AcceptReason(x.finding)
		}
		if o.SeverityOverride != nil {
			given := o.SeverityOverride(x.finding)
			x.finding.Severity, x.severityOverridden = cmp.Or(given, x.finding.Severity), given != 0
		}
	}
}

func (m *lintFinding) code() finding.Code { return finding.Code(m.original.Code) }

// hasLiveCheck reports whether the rule shares its code with a check of the clusters, unlike the codes for files alone.
func (m *lintFinding) hasLiveCheck() bool { return m.code() < codes.SyntaxError }
