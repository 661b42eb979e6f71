package causes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// explanationsInSettings proposes the mistakes in the configuration that no finding has as its cause yet.
func (p *Problems) explanationsInSettings(s symptom) (proposed []explanation) {
	for _, l := range p.separateMistakes {
		key := l.original.Key
		if !l.appliesToFlow(s.flow.Name()) || !l.isSettingInEffect() {
			continue
		}
		turnsJobOff := slices.Contains(s.switches, l.original.Setting) && (l.original.Slug == slugs.RefreshDisabled || l.disablesAJob())
		isInvalid := finding.SeverityNamed(l.original.Severity) == finding.Error || l.rule().Has(finding.SuspectAsWarning)
		switch {
		case turnsJobOff:
			text := strings.TrimSuffix(l.original.Cause, ".")
			proposed = append(proposed, explanation{strength: wrongSetting, origin: l.candidate, text: text, fileFixes: l.candidate.finding.Fixes})
		case isInvalid:
			text := strings.TrimPrefix(key+": "+l.original.Cause, ": ")
			proposed = append(proposed, explanation{strength: invalidSetting, origin: l.candidate, text: text})
		}
	}
	return proposed
}

func explanationsInDrift(s symptom) []explanation {
	keys := worker.UnappliedSettings(s.flow, s.connector)
	if len(keys) == 0 {
		return nil
	}
	text := "settings of the file that have not taken effect (MM2D-608): " + flow.JoinTruncated(keys, 3)
	return []explanation{{strength: unappliedSetting, text: text}}
}

// explanationsInQuotas proposes the quotas of the checkpoint task. The walk counts any old checkpoint as its trace, and
// a throttled client may log nothing.
func explanationsInQuotas(s symptom) (proposed []explanation) {
	lacksCheckpoints := s.code == codes.CheckpointBehind || s.code == codes.TooManyDuplicates && s.connector == flow.CheckpointConnectorClass
	if !lacksCheckpoints {
		return nil
	}
	for _, q := range activity.CheckpointQuotas(s.flow) {
		proposed = append(proposed, explanation{strength: suspectFact, text: q.String()})
	}
	return proposed
}

func explanationsInBugs(s symptom) (proposed []explanation) {
	for _, bug := range bugs.Candidates(s.flow, bugs.CandidatesByCode[s.code]) {
		text := fmt.Sprintf("%s, %q (%s)", bug.ID, bug.Title, bugs.FixVersionsText(bug.ID))
		proposed = append(proposed, explanation{strength: possibleBug, text: text})
	}
	return proposed
}

func explanationsInOtherGroups(s symptom) []explanation {
	groups := bugs.HarmfulGroups(s.flow, s.code)
	if len(groups) == 0 {
		return nil
	}
	selection := repair.SelectionFlags(snapshot.SelectionFlags{Groups: []string{flow.QuotePattern(groups[0])}})
	fixes := repair.KafkaFix("Correct the offset of group "+groups[0]+" first, since a restart does not remove it.", 0, repair.ManualStep{
		Text:    "print the commands for that group",
		Command: repair.MM2DoctorCommand("diagnose", repair.MM2DoctorFlowArgs(s.flow), selection),
	})
	return []explanation{{strength: harmfulGroup, text: bugs.DescribeHarmfulGroups(s.flow, s.code), fixes: fixes}}
}

// explanationsInInfos proposes the info findings that can cause r. It is not listed under them, since that would hide it,
// and a full screen leaves them out.
func explanationsInInfos(r *reported, withNotice candidateIndex) (proposed []explanation) {
	effect := r.first()
	isNamed := func(bug string) bool { return slices.Contains(r.Bugs, bug) }
	for _, rule := range rulesOfEffect[r.Code] {
		for _, c := range withNotice.covering(rule.Cause, effect.finding) {
			fd := c.finding
			isNews := fd.Severity == finding.Info && c.acceptReason == "" && !slices.ContainsFunc(fd.Bugs, isNamed)
			if isNews && (rule.When == nil || rule.When(c, effect)) {
				proposed = append(proposed, explanation{strength: suspectFact, text: fd.Notice + " (" + fd.ID + ")"})
			}
		}
	}
	return proposed
}

// explanationsInWalk proposes what speaks against the needs that could not be tested. An unmet need is a finding.
func explanationsInWalk(needs walk.Results) []explanation {
	if suspects := needs.Suspects(); suspects != "" {
		return []explanation{{strength: suspectFact, text: suspects}}
	}
	return nil
}

// needsOf returns the tested needs of the steps that a symptom shows to have failed.
func needsOf(s symptom) (needs walk.Results) {
	if s.flow.Model.IsFromPaste() {
		return nil
	}
	for _, v := range walk.Of(s.flow) {
		if v.HasTrace == tristate.No && v.Role != steps.Bookkeeping && slices.Contains(symptomsOfStep(v.ID), s.code) {
			if needs = append(needs, v.Results...); v.ID == steps.CreateStorage {
				break // the later steps were never reached
			}
		}
	}
	switch {
	case len(needs) > 0 || !s.row.IsSet():
		return needs
	case s.code == codes.ReplicationStalled:
		return walk.Needs(s.row, steps.Fetch, steps.Produce)
	case s.code == codes.NoSyncForPartition:
		return walk.Needs(s.row, steps.WriteSyncs)
	}
	return nil
}

// mayJustBeStopped reports whether the worker is down, but has shown that it can start.
func mayJustBeStopped(f *flow.Flow) bool {
	_, hasRun := activity.LastActivity(f)
	return hasRun && walk.Of(f).IsWorkerDown()
}

// suspectOfQuote names the settings that bear on the error which a finding quotes from the log.
func suspectOfQuote(fd *finding.Finding) string {
	if fd.Log == "" || fd.Code == codes.RecordsRejected {
		return ""
	}
	if mm2.RejectionIn(fd.Log) == mm2.TooLarge {
		return "max.message.bytes of the topic, or the producer's max.request.size"
	}
	return mm2log.SuspectSettings(mm2.MatchFailureCause(fd.Log))
}

// explanationsInLog proposes each message that concerns the symptom, and that nothing newer contradicts.
func (p *Problems) explanationsInLog(s symptom) (proposed []explanation) {
	f := s.flow
	if !f.Log.Known() {
		return nil
	}
	inLog := mm2log.Symptom{Flow: f, Connector: s.connector, Clients: s.clients, Topics: s.topics, Groups: s.groups, LastWorkedAt: s.lastWorkedAt()}
	for _, found := range mm2log.EvidenceFor(inLog) {
		g := found.ErrorGroup
		if g.Recurring != nil {
			proposed = append(proposed, explanation{strength: recurringMessage, fit: found.Fit, logged: g})
			continue
		}
		x := explanation{strength: strengthOfLogged(g), fit: found.Fit, logged: g}
		switch bug := bugs.FindLoggedBug(f, g.Bugs...); {
		case g.Known == nil && bug != nil:
			x.strength, x.text, x.fixes = loggedBug, bug.Finding().Cause, bug.Fixes(check.MergedFinding{Flow: f})
		case found.IsIncidental:
			x.strength = min(x.strength, unknownError)
		case g.Known != nil:
			x.text = "the log shows that " + g.Known.Meaning + g.ClientsText(f)
		}
		if at := slices.IndexFunc(p.logFindings, func(c *candidate) bool { return c.subject.Flow == f && c.logged.IsSameAs(g) }); at >= 0 {
			x.origin = p.logFindings[at]
		}
		proposed = append(proposed, x)
	}
	return proposed
}

func strengthOfLogged(g *mm2log.ErrorGroup) strength {
	switch cause := g.Known; {
	case cause == nil && g.IsOnlyWarning():
		return unknownWarning
	case cause == nil:
		return unknownError
	case cause.Blocks && cause.Family == mm2.FamilyConnection:
		return refusedLogin
	case g.Stops != "":
		return fatalCause
	case cause.Vague || cause.IsTimeout:
		return loggedEffect
	}
	return loggedCause
}
