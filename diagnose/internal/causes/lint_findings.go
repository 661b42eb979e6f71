package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// codesBySetting maps a setting to the problems on the running clusters (as finding codes) that a wrong value can
// cause.
var codesBySetting = map[string][]finding.Code{
	"enabled":                      {codes.FlowNotFound},
	mm2.KeySyncGroupOffsetsEnabled: {codes.GroupOffsetSyncDisabled},
	mm2.KeyEmitCheckpointsEnabled: {
		codes.CheckpointConnectorNotWorking, codes.CheckpointsMissing, codes.CheckpointsEmpty,
	},
	mm2.KeyEmitOffsetSyncsEnabled: {
		codes.OffsetSyncsDisabled, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
	},
	mm2.KeyOffsetSyncsLocation: {
		codes.LocationMismatch, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.OffsetSyncsTwice,
	},
	mm2.KeyGroups:        codesOfGroupFilter,
	mm2.KeyGroupsExclude: codesOfGroupFilter,
	mm2.KeyTopics:        {codes.GroupTopicFilteredOut, codes.TopicNotReplicated},
	mm2.KeyTopicsExclude: {codes.GroupTopicFilteredOut, codes.TopicNotReplicated},
	mm2.KeyTasksMax: {
		codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking,
	},
	"replication.policy.class":     codesOfTopicNaming,
	"replication.policy.separator": codesOfTopicNaming,
	"replication.policy.internal.topic.separator.enabled": {
		codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition, codes.CheckpointsMissing,
	},
	mm2.KeyRefreshTopics:            {codes.LatencyBudget},
	mm2.KeyRefreshGroups:            {codes.LatencyBudget},
	mm2.KeyEmitCheckpointsInterval:  {codes.LatencyBudget},
	mm2.KeySyncGroupOffsetsInterval: {codes.LatencyBudget},
	"source.cluster.alias":          codesOfAlias,
	"target.cluster.alias":          codesOfAlias,
}

// Settings that decide the same thing can cause the same problems.
var (
	codesOfGroupFilter = []finding.Code{
		codes.GroupFilteredOut, codes.CheckpointsEmpty, codes.CheckpointConnectorNotWorking,
	}
	codesOfTopicNaming = []finding.Code{
		codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
		codes.TopicNotReplicated, codes.CheckpointsMissing,
	}
	codesOfAlias = finding.LintRuleOf(slugs.AliasOverride).MayCause
)

// lintFinding is a problem in the configuration, while it is being matched with the findings about the clusters.
type lintFinding struct {
	original  snapshot.LintFinding
	candidate *candidate
	// isAttached is true once this problem has been added to a finding about the clusters, as that finding's cause or
	// file location.
	isAttached bool
	// isShownAsCause is true if that finding is an error which is not itself listed under another.
	isShownAsCause bool
}

// mergeLintFindings attaches findings about the configuration file to findings about the running clusters, as their
// cause or file location. The remaining ones are listed separately, mostly as info: a working flow is healthy whatever
// its file contains.
func (e *explainer) mergeLintFindings() {
	lintFindings := e.relevantLintFindings()
	clusterFindings := e.candidates
	for _, l := range lintFindings {
		e.addAsCause(l, clusterFindings)
	}
	// A finding keeps the first file location that it gets, so addAsCause must run first.
	for _, l := range lintFindings {
		e.mergeSameCode(l, clusterFindings)
	}
	for _, l := range lintFindings {
		startupSeverity := e.severityAsStartupError(l, clusterFindings)
		l.candidate.isStartupError = startupSeverity != 0
		isSeparate := !l.isAttached && l.original.SuppressionReason == "" && e.shouldListSeparately(l, clusterFindings)
		if !isSeparate && !l.candidate.isStartupError {
			continue
		}
		e.separateMistakes = append(e.separateMistakes, l)
		fd := l.candidate.finding
		fd.Severity = max(startupSeverity, e.separateSeverity(l, clusterFindings))
		fd.Fixes = withRestartStep(fd.Fixes, l.candidate.subject.Flow)
		e.candidates = append(e.candidates, l.candidate)
	}
}

// relevantLintFindings returns the lint findings that concern a diagnosed flow, or no flow in particular. If the
// snapshot has no stored lint findings, it lints the settings of the snapshot's flows.
func (e *explainer) relevantLintFindings() (relevant []*lintFinding) {
	snap := e.model.Snap
	stored, isStored := snap.LintFindings.Value()
	if !isStored {
		found := lint.RunOnSnapshot(snap.Flows, mm2.LowestApacheReleaseOf(snap.MM2Version))
		stored = lint.ToSnapshotFindings(found, func(*finding.Finding) string { return "" })
	}
	for _, original := range stored {
		if code := finding.Code(original.Code); finding.LookupCode(code) == nil {
			e.notChecked.Count(finding.NotChecked{Check: code.String(), Flow: original.Flow, Count: 1,
				Why: "the snapshot has a finding that this release of mm2doctor does not know: " + original.Cause})
			continue
		}
		if (original.Flow == "" || e.isFlowDiagnosed(original.Flow)) && !e.isUnwantedMistake(original) {
			c := e.candidateFromLintFinding(original)
			relevant = append(relevant, &lintFinding{original: original, candidate: c})
		}
	}
	return relevant
}

// isFlowDiagnosed reports whether the snapshot has the flow or a finding names it, as one about a missing flow does.
func (e *explainer) isFlowDiagnosed(name string) bool {
	return slices.ContainsFunc(e.model.Flows, func(f *flow.Flow) bool { return f.Name() == name }) ||
		slices.ContainsFunc(e.candidates, func(c *candidate) bool { return c.finding.Flow == name })
}

func (e *explainer) candidateFromLintFinding(r snapshot.LintFinding) *candidate {
	code := finding.Code(r.Code)
	f := &finding.Finding{
		Code:         code,
		ID:           code.String(),
		CodeText:     code.String(),
		Slug:         r.Slug,
		Severity:     cmp.Or(finding.SeverityNamed(r.Severity), finding.Info),
		Stage:        finding.StageNone,
		Flow:         r.Flow,
		SubjectCount: 1,
		Subject: finding.Subject{
			File:      r.File,
			Line:      r.Line,
			Column:    r.Column,
			Key:       r.Key,
			Connector: r.Connector,
		},
		Cause:       r.Cause,
		Consequence: r.Consequence,
		Bugs:        r.Bugs,
		Docs:        "docs/codes/" + code.String() + ".md",
	}
	if r.Slug == slugs.ReplicatedFromTheMiddle { // the code's title says that it has happened
		f.Title = "The source connector skips records where it has no stored offset"
	}
	for _, x := range r.Fixes {
		fix := finding.Fix{Mode: x.Mode, Text: x.Text}
		if x.Where != "" {
			fragment := repair.FragmentForFile(x.File, x.Mode, x.Properties)
			fix.Steps = []finding.FixStep{{Text: x.Where, File: x.File, Properties: x.Properties, Fragment: fragment}}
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

// mergeSameCode handles a problem that was found twice: by linting the configuration file (l), and by checking the
// clusters (clusterFindings). Each cluster finding in a flow that l applies to gets l's location in the file, if it has
// l's code or blames l's setting.
// If it also has l's slug, it gets the user's reason for suppressing l, unless it already has a reason. l is then
// marked as attached, so that the problem is not listed a second time.
func (e *explainer) mergeSameCode(l *lintFinding, clusterFindings []*candidate) {
	if l.code() == codes.KnownBug && e.model.IsFromPaste() {
		// The lint finding lists all known bugs of the release, so its file location says nothing about the particular
		// bug that a check has found. Do not copy it.
		return
	}
	for _, c := range clusterFindings {
		blamesSetting := l.hasLiveCheck() && l.isSettingBlamedBy(c)
		if c.finding.Code != l.code() && !blamesSetting || !l.appliesToFlow(c.finding.Flow) {
			continue
		}
		l.isAttached = true
		if l.original.File != "" {
			l.copyLocationTo(&c.finding.Subject)
		}
		if c.finding.Slug == l.original.Slug && c.acceptReason == "" {
			c.acceptReason = l.original.SuppressionReason
		}
	}
}

// addAsCause records a problem in the configuration file as the cause of each finding about the clusters that it can
// produce.
func (e *explainer) addAsCause(l *lintFinding, clusterFindings []*candidate) {
	if l.original.SuppressionReason != "" || l.hasLiveCheck() {
		return
	}
	effects, cause := l.possibleEffects(), l.candidate.finding
	for _, c := range clusterFindings {
		mayBeSameFlow := c.finding.Flow == "" || l.appliesToFlow(c.finding.Flow)
		if !slices.Contains(effects, c.finding.Code) || !mayBeSameFlow || l.isSettingOverriddenIn(c.subject.Flow) {
			continue
		}
		l.isAttached = true
		l.isShownAsCause = l.isShownAsCause || c.cause == nil && c.finding.Severity == finding.Error
		c.finding.CausedBy = append(c.finding.CausedBy, finding.RelatedFinding{
			Code:     cause.CodeText,
			Slug:     cause.Slug,
			Severity: cause.Severity,
			Subjects: []finding.Subject{cause.Subject},
			Count:    1,
			Cause:    cause.Cause,
		})
		// A check that blames the setting itself knows the value that it needs, which advice without a step does not.
		hasBetterFix := l.isSettingBlamedBy(c) && !l.hasSteps()
		l.copyLocationTo(&c.finding.Subject)
		if l.isIgnoredOrMisreadIn(c.subject.Flow) && !hasBetterFix {
			fixes := withRestartStep(cause.Fixes, c.subject.Flow)
			c.explanations = append(c.explanations, explanation{strength: wrongSetting, origin: l.candidate, fileFixes: fixes})
		}
	}
}

// possibleEffects returns the codes of the findings about the clusters that the lint finding can cause.
func (l *lintFinding) possibleEffects() []finding.Code {
	severity := l.candidate.finding.Severity
	effects := l.rule().MayCause
	if severity > finding.Info {
		effects = slices.Concat(effects, codesBySetting[l.original.Setting])
	}
	isValueRejected := severity == finding.Error && l.rule().Has(finding.FixedFirst)
	if isValueRejected && slices.Contains(connectorsReading(l.original.Setting), flow.CheckpointConnectorClass) {
		effects = slices.Concat(effects, []finding.Code{codes.CheckpointConnectorNotWorking})
	}
	return effects
}

// isIgnoredOrMisreadIn reports whether MirrorMaker 2 ignores or misreads the setting, and check's fix can be applied to
// the flow. Outside dedicated mode, that fix must have steps.
func (l *lintFinding) isIgnoredOrMisreadIn(f *flow.Flow) bool {
	fd := l.candidate.finding
	isIgnoredOrMisread := isKeyIgnored(fd) || l.rule().Has(finding.FixedFirst)
	isDedicated := repair.DeploymentMode(f) == mm2.ModeDedicated
	if isOfRunningConnector := l.original.Connector != ""; isKeyIgnored(fd) && isOfRunningConnector && !isDedicated {
		return false // there is no file to edit, and the other finding's fix has a command that sets the key
	}
	return isIgnoredOrMisread && (l.hasSteps() || isDedicated)
}

func (l *lintFinding) hasSteps() bool {
	fixes := l.candidate.finding.Fixes
	return len(fixes) > 0 && len(fixes[0].Steps) > 0
}

func (l *lintFinding) isSettingBlamedBy(c *candidate) bool {
	return c.finding.Subject.Key != "" && strings.HasSuffix(l.original.Key, c.finding.Subject.Key)
}

// copyLocationTo gives s the lint finding's file, line and column, unless s already names a file.
func (l *lintFinding) copyLocationTo(s *finding.Subject) {
	if s.File == "" {
		s.File, s.Line, s.Column = l.original.File, l.original.Line, l.original.Column
		s.Key = cmp.Or(s.Key, l.original.Key)
	}
}

// appliesToFlow reports whether the lint finding is about the named flow, or about no flow in particular.
func (l *lintFinding) appliesToFlow(name string) bool {
	return l.original.Flow == "" || l.original.Flow == name
}

// withRestartStep appends a restart to fixes that edit the properties file of a dedicated MirrorMaker 2.
func withRestartStep(fixes []finding.Fix, f *flow.Flow) []finding.Fix {
	out := slices.Clone(fixes)
	for i := range out {
		if len(out[i].Steps) > 0 && f != nil && f.Mode == mm2.ModeDedicated {
			out[i].WaitSeconds = int(repair.RestartToFirstCommitMs(f) / 1000)
			restart := repair.RenderSteps(f, repair.RestartStep(flow.SourceAndCheckpointConnectors))
			out[i].Steps = slices.Concat(out[i].Steps, restart)
			out[i].Text = strings.TrimSpace(repair.RestartWarning(f) + " " + out[i].Text + " " + repair.CheckpointRestartWarning(f))
			written := slices.Clone(out[i].Steps[0].Properties)
			for k := range written {
				written[k].Value = confdoc.EscapePropertyValue(fmt.Sprint(written[k].Value))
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

// isSettingOverriddenIn reports whether a connector of flow f takes the lint finding's setting from another file or
// line. The line that the lint finding is about then cannot have caused a problem in that flow. f may be nil.
func (l *lintFinding) isSettingOverriddenIn(f *flow.Flow) bool {
	if l.original.Setting == "" || f == nil {
		return false
	}
	for _, connector := range connectorsReading(l.original.Setting) {
		entry, known := f.Settings().Get(connector, l.original.Setting).Value()
		isSetInAFile := known && !entry.Default && entry.File != ""
		isSameLine := entry.File == l.original.File && entry.Line == l.original.Line
		if isSetInAFile && !isSameLine {
			return true
		}
	}
	return false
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

// isSettingInEffect reports whether the running MirrorMaker 2 takes the lint finding's setting from the linted file.
// It assumes so if that is unknown.
func (l *lintFinding) isSettingInEffect() bool {
	f := l.candidate.subject.Flow
	if l.original.Setting == "" || f == nil || l.original.File == "" {
		return true
	}
	for _, connector := range connectorsReading(l.original.Setting) {
		entry, known := f.Settings().Get(connector, l.original.Setting).Value()
		if known && entry.File != l.original.File {
			return false // the running connector takes this setting from elsewhere
		}
	}
	return true
}

// shouldListSeparately decides whether to report a lint finding that explains none of the problems found on the
// clusters. Among others, it drops one whose code belongs to a check that has already examined the clusters.
func (e *explainer) shouldListSeparately(l *lintFinding, clusterFindings []*candidate) bool {
	if l.candidate.finding.Severity == finding.Info || l.code() == codes.KnownBug {
		return false
	}
	isUnseenOnClusters := l.rule().Has(finding.UnseenOnClusters) || isAboutHeaders(l.candidate.finding)
	if l.hasLiveCheck() && e.isCoveredByLiveCheck(l) && !isUnseenOnClusters {
		return false
	}
	// MirrorMaker 2 never replicates a topic whose name looks internal, so no change to the filters would help.
	isAboutInternalName := func(c *candidate) bool { return c.finding.Kind == replication.KindInternalName }
	if l.code() == codes.GroupTopicFilteredOut && slices.ContainsFunc(clusterFindings, isAboutInternalName) {
		return false
	}
	return true
}

// separateSeverity returns the severity of a lint warning or error that is listed on its own. It is a warning if the
// problem may be doing harm, now or later, and otherwise info.
func (e *explainer) separateSeverity(l *lintFinding, clusterFindings []*candidate) finding.Severity {
	hasCheckpointsTopic := func(f *flow.Flow) bool { return f.CheckpointSummary.Known() }
	if e.model.IsFromPaste() && l.mayBreakOffsetSync() && !slices.ContainsFunc(e.model.Flows, hasCheckpointsTopic) {
		return finding.Warning // the pasted CLI output has no checkpoints to show that the flow works
	}
	if f := l.candidate.subject.Flow; f != nil && mm2log.IsOnlyEvidence(f) && e.findCandidate(f, isLoggedProblem) != nil {
		return finding.Warning // the log shows a failure, and nothing rules out the lint finding as its cause
	}
	if (l.rule().Has(finding.HarmsLater) || l.disablesAJob()) && l.isSettingInEffect() {
		return finding.Warning
	}
	if e.leavesNoGroup(l) {
		return finding.Warning
	}
	isProblemOfFlow := func(c *candidate) bool {
		fd := c.finding
		isOfOppositeFlow := fd.Slug == slugs.DisabledFlowHasTasks
		return fd.Severity > finding.Info && !fd.IsAboutConnection() && !isOfOppositeFlow && l.appliesToFlow(fd.Flow)
	}
	if l.candidate.finding.Severity == finding.Error && slices.ContainsFunc(clusterFindings, isProblemOfFlow) {
		return finding.Warning
	}
	return finding.Info
}

// mayBreakOffsetSync reports whether the lint finding can keep records or group offsets from reaching the target.
func (l *lintFinding) mayBreakOffsetSync() bool {
	if l.code() == codes.GroupOffsetSyncDisabled || l.rule().MayCause != nil {
		return true
	}
	hasKnownEffect := l.hasLiveCheck() || codesBySetting[l.original.Setting] != nil
	return l.candidate.finding.Severity == finding.Error && hasKnownEffect
}

func isLoggedProblem(fd *finding.Finding) bool { return fd.Log != "" && fd.Severity > finding.Info }

// isCoveredByLiveCheck reports whether the check of the clusters that has the lint finding's code has run, or a
// connection failure is already reported.
func (e *explainer) isCoveredByLiveCheck(l *lintFinding) bool {
	isConnectionFailure := func(c *candidate) bool { return c.finding.IsAboutConnection() }
	if l.code() == codes.FlowNotFound || slices.ContainsFunc(e.candidates, isConnectionFailure) {
		return true
	}
	hasGroupPartitions := func(f *flow.Flow) bool { return l.appliesToFlow(f.Name()) && len(f.GroupPartitions) > 0 }
	return slices.ContainsFunc(e.model.Flows, hasGroupPartitions) && !e.skips.Include(l.code(), l.appliesToFlow)
}

func (l *lintFinding) code() finding.Code { return finding.Code(l.original.Code) }

func (l *lintFinding) rule() finding.LintRule { return finding.LintRuleOf(l.original.Slug) }

// hasLiveCheck reports whether a check of the running clusters has the same finding code as the lint finding. The codes
// from codes.SyntaxError on are used only for configuration files.
func (l *lintFinding) hasLiveCheck() bool { return l.code() < codes.SyntaxError }
