package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// evidence sums up how certain it is that a set of offsets skips no record: their evidence levels and assumptions.
type evidence struct {
	plan.EvidenceCounts
	unknowable     int // assumed offsets that no reading could prove; the fields below leave them out
	assumptions    proof.Assumptions
	assumedOffsets int64 // maximum over the partitions
	sampleSpacing  int64 // maximum over the partitions
}

func (e *evidence) add(r *plan.Row) {
	e.Add(r.Level)
	if plan.IsUnknowable(r.Grade) {
		e.unknowable++
		return
	}
	e.assumedOffsets = max(e.assumedOffsets, r.AssumedOffsets)
	e.assumptions, e.sampleSpacing = e.assumptions|r.Assumptions, max(e.sampleSpacing, r.SampleSpacing)
}

func evidenceOf(p *plan.Plan) (e evidence) {
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() {
			e.add(r)
		}
	}
	return e
}

// formatAssumed names a row's assumptions, and the target offsets that they concern.
func formatAssumed(r *plan.Row) string {
	if r.Assumptions == 0 {
		return ""
	}
	names, _ := r.Assumptions.MarshalText()
	return "assumed: " + string(names) + plan.FormatAssumedRange(r.Grade)
}

const assumedZero = "0 assumed"

// skippedCell formats the number of skipped records for a table. A plain "0" is shown only if it is certain.
func (e evidence) skippedCell(skipped countRange) string {
	switch {
	case skipped != countRange{}:
		return skipped.String()
	case e.Unverified > 0:
		return "unverified"
	case e.Assumed > 0:
		return assumedZero
	}
	return "0"
}

// skippedText is the number of skipped records with the evidence for it, to follow "Skipped: ".
type skippedText struct {
	count      string
	conditions []string // what would have to be true for a skip; if there are any, count ends with a conjunction
	remarks    string   // sentences, each of which begins with ". "
}

func (s skippedText) String() string {
	return strings.TrimSpace(s.count+" "+strings.Join(s.conditions, ", or ")) + s.remarks
}

func (e evidence) describeSkipped(p *plan.Plan, skipped countRange) skippedText {
	text := skippedText{count: skipped.String(), conditions: e.skipConditions(p), remarks: e.describeUnknowable(p)}
	if e.assumptions&proof.AssumeSyncsCurrent == 0 && p.TrustsUnconfirmedSyncs() {
		text.conditions = append(text.conditions, proof.AssumeSyncsCurrent.SkipConditions()...)
	}
	if mayMissRewind(p) {
		text.conditions = append(text.conditions, "a group was rewound or deleted on "+p.From.Alias+" since its offsets were read")
	}
	if maySkipByOverwrite(p) {
		text.conditions = append(text.conditions, "MirrorMaker 2 overwrites the offsets")
	}
	conjunction := ", unless"
	switch {
	case skipped.unbounded:
		text.count += ", see the warning"
	case e.Unverified > 0 && skipped == countRange{}:
		text.count = "unverified"
	}
	if text.count != "0" {
		conjunction = ". Records are also skipped if"
	}
	text.count += " (" + p.Safeties().String() + ")"
	if len(text.conditions) > 0 {
		text.count += conjunction
	}
	return text
}

// skipConditions gives the number of the target's extra records, if it is known, in place of the general condition on them.
func (e evidence) skipConditions(p *plan.Plan) []string {
	surplus, isCounted := lists.Find(p.Caveats, func(c plan.Caveat) bool { return c.Kind == plan.CaveatUnsettledSurplus })
	if !isCounted {
		return plan.SkipConditions(e.assumptions)
	}
	const aboutExtraRecords = proof.AssumeOnlyReplicas | proof.AssumeSurplusIsRepeat | proof.AssumeDeletedOriginsConsumed
	return append([]string{describeSurplus(p, surplus.Subjects)}, plan.SkipConditions(e.assumptions&^aboutExtraRecords)...)
}

func describeSurplus(p *plan.Plan, subjects []plan.CaveatSubject) string {
	targetTopics := map[string]string{}
	for _, r := range p.Rows() {
		targetTopics[r.Topic] = r.TargetTopic
	}
	var counts []string
	for _, s := range subjects {
		if s.Records != nil {
			counts = append(counts, finding.FormatCount(*s.Records)+" in "+targetTopics[s.Topic])
		}
	}
	return fmt.Sprintf("another producer wrote extra records: %s has at least %s", p.To.Alias, formatIDs(counts))
}

// mayMissRewind reports whether the source is lost and an offset passes records, unless the state file's caveat says so.
func mayMissRewind(p *plan.Plan) bool {
	if !p.From.Lost || hasCaveat(p, plan.CaveatStateAge) {
		return false
	}
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() && r.Basis != plan.ByFile && *r.TargetOffset > r.TargetLogStart {
			return true
		}
	}
	return false
}

func (e evidence) describeUnknowable(p *plan.Plan) string {
	if e.unknowable == 0 {
		return ""
	}
	return fmt.Sprintf(". %s assumed only because %q has deleted older records", offsetsAre(e.unknowable), p.From.Alias)
}

// describeAssumptions says how much of the logs the assumptions concern, in sentences that each begin with ". ".
func (e evidence) describeAssumptions(p *plan.Plan) (out string) {
	if e.assumedOffsets > 0 && !p.From.Lost { // without the source, that is the whole log
		which := "The"
		if e.unknowable > 0 {
			which = "The other"
		}
		out += fmt.Sprintf(". %s assumptions concern up to %s of a partition", which, finding.CountWithNoun(int(e.assumedOffsets), "offset"))
	}
	if e.sampleSpacing > 0 {
		out += fmt.Sprintf(". Record order was sampled, which detects a misplaced range of %s offsets or more", finding.FormatCount(e.sampleSpacing))
		if !p.From.Lost {
			out += "; raise --read-budget to check all of it"
		}
	}
	return out
}

// caveatLead returns the words that a note needs before a caveat's message, if that does not name its subject.
func caveatLead(p *plan.Plan, kind plan.CaveatKind) string {
	switch kind {
	case plan.CaveatUnknownDataLoss, plan.CaveatStreamsState, plan.CaveatStaleState:
		return caveatLabels[kind] + ": "
	case plan.CaveatProducerTopics, plan.CaveatMissingProducerTopics, plan.CaveatTopicsWithoutOffsets:
		if p.From.Lost {
			return caveatLabels[kind] + " "
		}
	}
	return ""
}

// caveatLabels names each kind of caveat, for the formats that label every line.
var caveatLabels = map[plan.CaveatKind]string{
	plan.CaveatGroupsAway:            "Home",
	plan.CaveatResidentGroups:        "Excluded",
	plan.CaveatExcludedGroups:        "Excluded",
	plan.CaveatIgnoredGroups:         "Excluded",
	plan.CaveatUnknownGroups:         "Excluded",
	plan.CaveatExcludedTopics:        "Excluded",
	plan.CaveatUncommittedPartitions: "No commit",
	plan.CaveatFormerTopics:          "No commit",
	plan.CaveatProducerTopics:        "No offset",
	plan.CaveatMissingProducerTopics: "No offset",
	plan.CaveatTopicsWithoutOffsets:  "No offset",
	plan.CaveatActiveProducers:       "Producers",
	plan.CaveatUnreplicatedRecords:   "Lag",
	plan.CaveatUnknownDataLoss:       "Data loss",
	plan.CaveatStreamsState:          "Streams",
	plan.CaveatUnusedState:           "State",
	plan.CaveatStateAge:              "State",
	plan.CaveatStaleState:            "WARNING",
	plan.CaveatClampedOffsets:        "Changed",
	plan.CaveatDeletedGroups:         "Deleted",
	plan.CaveatTransforms:            "Transforms",
	plan.CaveatUnreadRanges:          "Unread",
	plan.CaveatUnsettledSurplus:      "Surplus",
	plan.CaveatFailedReads:           "Unread",
}
