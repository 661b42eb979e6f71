package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// This file writes the result of the ranking into a finding: the winner's cause, or else the best clues.

// isOpen reports whether the finding's check does not know the cause, so that its fix is only a guess.
func (r *reported) isOpen() bool {
	asksForLog := len(r.ownFixes) > 0 && r.ownFixes[0].LogToSearch != ""
	guesses := r.Code == codes.ReplicationLagging || r.Code == codes.GroupNotYetDiscovered || r.Slug == slugs.NoCheckpointTasks
	return r.Severity > finding.Info && !r.first().isUnmetNeed && (asksForLog || guesses || symptomOfMessage[r.Kind] != 0)
}

// isToldByConnect reports whether the connector's status explains why replication stands still, so that it needs no clue.
func (r *reported) isToldByConnect() bool {
	return r.Code == codes.ReplicationStalled && r.Subject.Connector != ""
}

// stuckConnector returns the class of the connector that does not do its job, or "" if it may be either.
func (r *reported) stuckConnector() string {
	if len(r.ownFixes) > 0 && r.ownFixes[0].LogToSearch != "" {
		return r.ownFixes[0].LogToSearch
	}
	return jobOfSymptom[symptomCode(&r.Finding)].connector
}

// propose gathers the explanations of a finding from all sources.
func (p *Problems) propose(r *reported, withNotice candidateIndex) []explanation {
	proposed := slices.DeleteFunc(slices.Clone(r.first().explanations), func(x explanation) bool { return x.strength >= failedStep })
	if r.flow() == nil || r.Severity == finding.Info || r.first().isUnmetNeed || r.isToldByConnect() {
		return proposed
	}
	s := symptomOf(r.merged...)
	s.connector = r.stuckConnector()
	var further []explanation
	_, isSymptom := jobOfSymptom[r.Code]
	if r.isOpen() || isSymptom && len(r.CausedBy) == 0 && r.first().logged == nil {
		further = p.explanationsInLog(s)
	}
	if len(r.CausedBy) == 0 {
		isByDesign := r.Code == codes.TooManyDuplicates && !r.isOpen() // no other setting bears on how MirrorMaker 2 rounds
		if isSymptom && !isByDesign || r.Code == codes.TroubleInLog {
			further = append(further, p.explanationsInSettings(s)...)
		}
		if r.Log != "" || len(further) > 0 || !mayJustBeStopped(s.flow) {
			r.needs = needsOf(s)
		}
		further = append(further, explanationsInWalk(r.needs)...)
	}
	further = slices.Concat(further, explanationsInOtherGroups(s), explanationsInInfos(r, withNotice))
	if r.isOpen() {
		return slices.Concat(proposed, further, explanationsInDrift(s), explanationsInQuotas(s), explanationsInBugs(s))
	}
	// The check has a cause of its own, so anything else is only a clue. The clues keep their order.
	rank(further)
	for _, x := range further {
		if x.strength != recurringMessage && x.strength != unknownWarning {
			x.strength, x.fit = min(x.strength, unknownError), 0
			proposed = append(proposed, x)
		}
	}
	return proposed
}

// explain ranks the explanations of a finding, and writes its cause and clues.
func (p *Problems) explain(r *reported, withNotice candidateIndex) {
	ranked := p.propose(r, withNotice)
	r.winner = rank(ranked)
	if !r.winner.namesCause() {
		r.Cause += r.IfUnexplained
	} else if r.winner.text != "" {
		r.Cause = r.winner.text + "; " + r.Cause
	}
	r.addLogMessages(ranked)
	if r.winner.namesCause() {
		ranked = slices.DeleteFunc(ranked, func(x explanation) bool { return !x.supports(r.winner) })
	}
	if r.Severity > finding.Info && !r.first().isUnmetNeed {
		r.Suspect = cmp.Or(firstSuspect(ranked), r.Suspect, suspectOfQuote(&r.Finding))
	}
}

// addLogMessages quotes the best message of the log and, while the cause is in doubt, lists others that recur.
func (r *reported) addLogMessages(ranked []explanation) {
	isQuotable := func(x explanation) bool { return x.logged != nil && x.logged.Recurring == nil }
	if at := slices.IndexFunc(ranked, isQuotable); at == 0 || at > 0 && r.winner.leavesDoubt() {
		r.quote(ranked[at])
		ranked = ranked[at+1:]
	}
	switch {
	case !r.isOpen() || !r.winner.leavesDoubt():
	case r.winner.namesCause():
		r.Recurring = logClues(ranked, 1)
	default:
		r.Recurring = logClues(ranked, maxLogClues)
	}
}

// supports reports whether a clue may be the reason for a logged failure, as a quota is for a timeout.
func (x explanation) supports(winner explanation) bool {
	isSetting := x.strength == invalidSetting || x.strength == unappliedSetting
	return x.strength == harmfulGroup || winner.logged != nil && (isSetting || x.strength == suspectFact && winner.leavesDoubt())
}

// quote adds a logged error to the finding. Only a cause replaces the message that the finding has already.
func (r *reported) quote(x explanation) {
	g := x.logged
	if r.Log != "" && !x.namesCause() {
		return
	}
	if g.Text != "" {
		r.Log = g.Quote(r.flow())
	}
	if g.Known != nil {
		mm2log.AddRelevantSettings(r.flow(), &r.Finding, g.Known)
	}
}

func firstSuspect(ranked []explanation) string {
	for _, x := range ranked {
		if x.logged == nil {
			return x.text
		}
	}
	return ""
}

const maxLogClues = 3

// logClues returns the best of the messages that recur. Several tasks that log the same one count once.
func logClues(ranked []explanation, limit int) (found []finding.LogClue) {
	for _, x := range ranked {
		if x.logged == nil || x.logged.Count < 2 {
			continue
		}
		clue := x.logged.Clue()
		isListed := func(other finding.LogClue) bool { return other.Text == clue.Text && other.Logger == clue.Logger }
		if len(found) < limit && !slices.ContainsFunc(found, isListed) {
			found = append(found, clue)
		}
	}
	return found
}
