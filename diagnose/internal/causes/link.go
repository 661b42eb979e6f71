package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// causeRule declares that findings with the code Effect can be a consequence of findings with the code Cause.
type causeRule struct {
	Cause, Effect finding.Code
	When          func(cause, effect *candidate) bool // optional extra condition; the cause must always cover the effect's group, topic and partition
}

var causeRules = listCauseRules()

// listCauseRules turns breakages and causesOf into a list of rules. For each finding that belongs to a stage, such as replication or
// commit, it puts one more rule first: an error that source and target are the same cluster explains every such
// finding.
func listCauseRules() (out []causeRule) {
	for _, effect := range finding.Codes {
		if effect.Stage != finding.StageNone && effect.Code != codes.SameCluster {
			out = append(out, causeRule{codes.SameCluster, effect.Code, isCauseAnError})
		}
		own := causesOf[effect.Code]
		isNarrowed := func(c possibleCause) bool {
			return slices.ContainsFunc(own, func(x possibleCause) bool { return x.code == c.code })
		}
		for _, cause := range append(slices.DeleteFunc(earlierBreakages(effect.Code), isNarrowed), own...) {
			out = append(out, causeRule{cause.code, effect.Code, cause.when})
		}
	}
	return out
}

var rulesOfEffect = func() map[finding.Code][]causeRule {
	rules := map[finding.Code][]causeRule{}
	for _, rule := range causeRules {
		rules[rule.Effect] = append(rules[rule.Effect], rule)
	}
	return rules
}()

// linkCauses lists each finding under the one that explains it best. Indirect consequences go under the root cause.
func (e *explainer) linkCauses() {
	index := indexCandidates(e.candidates)
	for _, entry := range finding.Codes {
		for _, effect := range index.byCode[entry.Code] {
			winner := rank(append(e.explanationsInChecks(effect, index), effect.explanations...))
			if winner.strength < failedStep || effect.cause != nil || winner.origin.rootCause() == effect {
				continue
			}
			if effect.cause = winner.origin; winner.strength == failedStep {
				effect.cause.finding.Log = cmp.Or(effect.cause.finding.Log, effect.finding.Log)
			}
		}
	}
	for _, c := range e.candidates {
		if c.cause != nil {
			t := c.rootCause()
			t.effects = append(t.effects, c)
			if isIntended := t.finding.Code == codes.DrillUnderWay; !isIntended { // a drill's age alone makes it an error
				if t.isPossibleStop() && c.finding.Severity == finding.Error && !c.finding.IsInconclusive() {
					t.finding.Kind = "" // its effect is a fault, whether or not MirrorMaker 2 is only restarting
				}
				t.finding.Severity = max(t.finding.Severity, c.finding.Severity)
			}
		}
	}
}

func (c *candidate) isPossibleStop() bool {
	return c.finding.Code == codes.SourceConnectorNotWorking && c.finding.Kind == finding.KindTransient && c.finding.Severity == finding.Warning
}

// explanationsInChecks proposes the first finding that causeRules allow as the cause of effect.
func (e *explainer) explanationsInChecks(effect *candidate, index candidateIndex) []explanation {
	if replaced := replacedFlowOf(effect, index); replaced != nil {
		return []explanation{{strength: causeOfCheck, origin: replaced}}
	}
	for _, rule := range rulesOfEffect[effect.finding.Code] {
		if effect.isUnmetNeed || effect.stopsFirstStep && rule.Cause != codes.PodNotRunning {
			continue
		}
		for _, cause := range append(index.covering(rule.Cause, effect.finding), narrowerCauses(rule, effect, index)...) {
			if cause.mayExplain(effect) && (rule.When == nil || rule.When(cause, effect)) {
				return []explanation{{strength: causeOfCheck, origin: cause}}
			}
		}
	}
	return nil
}

// replacedFlowOf returns the finding that the effect's flow goes on under another alias, or nil. It explains a fault at any link,
// since the offset syncs are then another flow's.
func replacedFlowOf(effect *candidate, index candidateIndex) *candidate {
	return lists.FindOrZero(index.covering(codes.OffsetSyncRewound, effect.finding), func(c *candidate) bool {
		return c.finding.Kind == syncs.KindAliasReplaced && effect.finding.Stage != finding.StageNone && c.mayExplain(effect)
	})
}

func (c *candidate) mayExplain(effect *candidate) bool {
	wouldHideIt := c.finding.Severity < finding.Warning && effect.finding.Severity > finding.Info
	isOfUnusedName := c.mayBeHarmless && c.finding.Subject.Topic == "" && effect.finding.Code == codes.ReplicationStalled
	if wouldHideIt || isOfUnusedName || c.rootCause() == effect {
		return false
	}
	stuck := jobOfSymptom[effect.finding.Code].connector
	if c.logged == nil || c.finding.Code != codes.ACLMissing || stuck != flow.SourceConnectorClass {
		return true
	}
	// The checkpoint connector depends on the source connector, but not the other way round.
	return slices.ContainsFunc(c.logged.Entries, func(x snapshot.LogError) bool {
		return cmp.Or(clues.ConnectorOfTask(c.subject.Flow, x.Task), stuck) == stuck
	})
}

// narrowerCauses returns findings on one group or topic that can be the cause of wider ones. A single negative committed offset
// aborts group offset sync for all groups (KAFKA-15607), and a single denied topic ends the task that replicates the others too.
// The retention that has cost one group records applies to all groups of its topic.
func narrowerCauses(rule causeRule, effect *candidate, i candidateIndex) (out []*candidate) {
	mayAbortSync := rule.Cause == codes.TargetOffsetNegative && rule.Effect == codes.TargetBehindCheckpoint
	mayEndTask := rule.Cause == codes.ACLMissing && rule.Effect == codes.SourceConnectorNotWorking
	mayShareRetention := rule.Cause == codes.TargetRetentionShorter && rule.Effect == codes.TargetOffsetOutOfRange
	if !mayAbortSync && !mayEndTask && !mayShareRetention {
		return nil
	}
	for _, c := range i.byCode[rule.Cause] {
		switch {
		case c.subject.Flow != effect.subject.Flow:
		case mayAbortSync && len(c.finding.Bugs) > 0:
			return []*candidate{c}
		case mayShareRetention && c.finding.Subject.Topic == effect.finding.Subject.Topic:
			return []*candidate{c}
		case mayEndTask && c.finding.Subject.Topic != "" && c.finding.Subject.Group == "":
			out = append(out, c)
		}
	}
	return out
}

// isBackgroundFinding reports whether a finding describes configuration, a past event or a version's known risk rather than a current impact.
func isBackgroundFinding(f *finding.Finding) bool {
	isRisk := f.Severity == finding.Warning && slices.Contains([]finding.Code{
		codes.OffsetSyncRewound, codes.KnownBug, codes.AbortedRecordsReplicated, codes.TargetKeepsLess,
		codes.ApplicationACLMissing, codes.RecordsArriveTwice,
	}, f.Code)
	isFromFile := f.Stage == finding.StageNone && finding.LookupCode(f.Code).Stage != finding.StageNone // only the linter leaves out a code's stage
	return isRisk || isFromFile || f.Code.IsLintCode() || f.Code == codes.ConfigNotInForce
}
