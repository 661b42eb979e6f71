package planner

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Build turns a Draft and the translations of its offsets into a Plan. answers must be in the order of Draft.OffsetsToTranslate; a missing
// one counts as not found. The plan has no digest yet, and only generic MirrorMaker 2 instructions. Build a Draft only once.
func Build(draft *Draft, answers []TranslationResult, tool finding.ToolInfo) *plan.Plan {
	p := &plan.Plan{
		SchemaVersion: plan.SchemaVersion,
		Tool:          tool,
		Command:       "translate",
		CreatedAt:     formatTime(draft.snap.TakenAt),
		Flow:          draft.flow.Name(),
		Direction:     "forward",
		From:          clusterInfo(draft.from, draft.sel.SourceLost),
		To:            clusterInfo(draft.to, false),
		Options:       draft.sel.Options,
		Scope:         draft.scope,
		TopicPairs:    draft.topicPairs,
		Groups:        make([]plan.Group, 0, len(draft.groups)),
	}
	p.IsCertified = true
	draft.discountReturnLag(answers)
	draft.positions = nil // frees memory for a large plan
	if draft.sel.Reverse {
		p.Direction = "reverse"
	}
	draft.confirmedMaps = map[string]bool{}
	answer := func(x *rowDraft) TranslationResult {
		if x.lookupIndex >= 0 && x.lookupIndex < len(answers) {
			return answers[x.lookupIndex]
		}
		return TranslationResult{Reason: "no lookup was done"}
	}
	for _, g := range draft.groups {
		for _, x := range g.rows {
			t := answer(x)
			updateLogBounds(x.row, &t)
			if x.isRemapped && t.RecordMatch != nil && verdictsOfRecords[t.RecordMatch.Verdict].FoundFirstUnconsumed() {
				draft.confirmedMaps[x.row.Topic] = true
			}
		}
	}
	for _, g := range draft.groups {
		g.refuseIfRecordsMoved(answers)
		for _, x := range g.rows {
			t := answer(x)
			draft.resolveRow(g, x, &t)
			draft.addCostsOfMove(g, x)
		}
	}
	draft.adviseOnCostlyOffsets()
	for _, g := range draft.groups {
		draft.decideGroupAction(g)
	}
	if draft.sel.Options.AllOrNothing {
		draft.allOrNothing()
	}
	draft.reportLoop()
	draft.reportAbsent()
	draft.reportLosses(answers)
	draft.reportRecreatedSources()
	draft.reportRecreatedTargets()
	draft.reportObstacles()
	draft.reportStoredHolds()
	draft.reportSuspect()
	draft.reportStoredDoubts()
	draft.reportEndedEpochs()
	draft.reportRewoundConsumers()
	draft.reportUnprovedMaps()
	ofSelection := len(draft.caveats)
	p.LogEnds = draft.logEnds(answers)
	if draft.sel.SourceLost {
		p.Summary.Unknown.NotMirrored = unknownWhenLost
		draft.reportDeletedOffsets()
		draft.markUnreplicatedUnknown()
		draft.reportLastKnownLag()
		draft.reportStateAge()
	} else {
		draft.reportUnreplicated(p.LogEnds)
		draft.reportActiveProducers(answers)
	}
	draft.reportUnusedState()
	draft.reportUnread(answers)
	p.Caveats = slices.Concat(draft.caveats[ofSelection:], draft.caveats[:ofSelection]) // data caveats go first: -o brief may cut the list
	p.ExcludedGroups, p.EmptyTopics = draft.excluded, slices.Sorted(slices.Values(draft.emptyTopics))
	reporter := &refusalReporter{draft: draft, indexByKey: map[string]int{}}
	for _, r := range draft.planRefusals {
		reporter.add(r, finding.Subject{})
	}
	for _, g := range draft.groups {
		g.group.Persistence = plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "nothing will be written"}
		if !g.isUnnamed && (g.group.Action == plan.ActionCommit || g.group.Action == plan.ActionAlreadyCorrect) {
			g.group.Persistence = draft.forecastOverwrite(g)
		}
		reporter.addGroup(g)
		g.group.Rows = g.finalRows()
		p.Groups = append(p.Groups, g.group)
		p.Summary.Add(&g.group)
	}
	for i := range reporter.findings {
		reporter.findings[i].Subjects = finding.TruncateSubjects(reporter.findings[i].Subjects)
	}
	p.Findings = slices.Concat(draft.findings, draft.readFailureFindings(answers[:min(len(answers), draft.rowPositions)]), reporter.findings)
	if f := draft.unreachableFinding(); f != nil && !p.HasConnectionErrors() {
		p.Findings = append(p.Findings, *f)
	}
	if f := draft.unprovedWarning(); f != nil {
		p.Findings = append(p.Findings, *f)
	}
	slices.SortStableFunc(p.Findings, func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(b.Severity, a.Severity), cmp.Compare(a.Code, b.Code))
	})
	if p.Findings == nil {
		p.Findings = []finding.Finding{}
	}
	p.ExpandMM2Actions(nil)
	return p
}

// refusesGroup reports whether the refusal of one partition applies to its whole group.
func (d *Draft) refusesGroup(r *plan.Refusal) bool {
	return r.Code != codes.Untranslatable && !(d.sel.RefusePerPartition && r.IsSeparable)
}

// decideGroupAction sets a group's action from those of its partitions. If the plan or the group is refused, it refuses
// the partitions too.
func (d *Draft) decideGroupAction(g *groupDraft) {
	var r *plan.Refusal
	for _, x := range slices.Concat(d.planRefusals, g.refusals) {
		r = cmp.Or(r, x)
	}
	for _, x := range g.rows {
		if x.refusal != nil && !g.isUnnamed && (d.refusesGroup(x.refusal) || g.isShare) {
			r = cmp.Or(r, x.refusal)
		}
	}
	set, right, refused := 0, 0, 0
	for _, x := range g.rows {
		switch own := x.refusal; {
		case own != nil:
			x.refuse(own.Code, own.Reason)
		case r != nil && x.row.Action != plan.ActionLeaveUnchanged:
			x.refuse(r.Code, "refused with its group")
		}
		switch x.row.Action {
		case plan.ActionCommit:
			set++
		case plan.ActionAlreadyCorrect:
			right++
		case plan.ActionRefused:
			refused++
		}
	}
	switch {
	case r != nil:
		g.refuse(r)
	case set > 0:
		g.group.Action = plan.ActionCommit
	case right > 0:
		g.group.Action = plan.ActionAlreadyCorrect
	case refused > 0 && !d.sel.RefusePerPartition:
		for _, x := range g.rows {
			if x.refusal != nil {
				g.refuse(x.refusal)
				break
			}
		}
	default:
		g.group.Action = plan.ActionLeaveUnchanged
	}
}

func (g *groupDraft) refuse(r *plan.Refusal) {
	g.group.Action, g.group.RefusalCode, g.group.Reason, g.group.Fix = plan.ActionRefused, r.Code, r.Reason, r.Fix
}

func (x *rowDraft) refuse(c finding.Code, because string) {
	x.row.Action, x.row.RefusalCode, x.row.Reason = plan.ActionRefused, c, because
	// If the clusters or the direction are wrong, the translated offset is meaningless and is not shown.
	if x.row.RefusedOffset = x.row.TargetOffset; c == codes.WrongCluster || c == codes.WrongDirection {
		x.row.RefusedOffset = nil
	}
	x.row.TargetOffset = nil
}

// allOrNothing implements --all-or-nothing: if any group or partition is refused, it refuses all groups.
func (d *Draft) allOrNothing() {
	var first *plan.Refusal
	id := ""
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.row.Action == plan.ActionRefused && first == nil {
				first, id = &plan.Refusal{Code: x.row.RefusalCode, Reason: x.row.Reason}, g.group.Group
			}
		}
		if g.group.Action == plan.ActionRefused && first == nil {
			first, id = &plan.Refusal{Code: g.group.RefusalCode, Reason: g.group.Reason}, g.group.Group
		}
	}
	if first == nil {
		return
	}
	for _, g := range d.groups {
		if g.group.Action == plan.ActionRefused {
			continue
		}
		r := &plan.Refusal{
			Code:   first.Code,
			Reason: "--all-or-nothing was given, and group " + id + " is refused: " + first.Reason,
			Fix:    "fix that group, or omit --all-or-nothing",
		}
		g.refuse(r)
		for _, x := range g.rows {
			if x.row.Action == plan.ActionCommit || x.row.Action == plan.ActionAlreadyCorrect {
				x.refuse(r.Code, "--all-or-nothing")
			}
		}
	}
}

// refusalReporter merges refusals of the same kind into one finding that lists all affected groups and partitions.
type refusalReporter struct {
	draft      *Draft
	findings   []finding.Finding
	indexByKey map[string]int
}

func (rr *refusalReporter) add(r *plan.Refusal, s finding.Subject) *finding.Finding {
	key := r.Code.String() + string(r.Slug)
	if s.Group == "" {
		key += r.Reason
	}
	i, ok := rr.indexByKey[key]
	if !ok {
		f := rr.draft.finding(r)
		f.Subject, f.SubjectCount = s, 0
		i = len(rr.findings)
		rr.indexByKey[key] = i
		rr.findings = append(rr.findings, f)
	}
	f := &rr.findings[i]
	f.SubjectCount++
	if s != (finding.Subject{}) {
		f.Subjects = append(f.Subjects, s)
	}
	return f
}

func (rr *refusalReporter) addGroup(g *groupDraft) {
	whole := len(rr.draft.planRefusals) > 0
	for _, r := range g.refusals {
		if !whole {
			rr.add(r, finding.Subject{Group: g.group.Group})
		}
	}
	for _, x := range g.rows {
		if x.refusal != nil && !whole {
			part := x.row.Partition
			rr.add(x.refusal, finding.Subject{Group: g.group.Group, Topic: x.row.Topic, Partition: &part})
		}
	}
	if h := g.group.Persistence; h.MayBeOverwritten() {
		r := &plan.Refusal{Code: codes.WillBeOverwritten, Reason: "group " + g.group.TargetGroup + ": " + h.Reason}
		if h.Status == plan.StatusUnknown {
			r.Slug = slugs.MayNotHold
		}
		f := rr.add(r, finding.Subject{Group: g.group.Group})
		if h.Status == plan.StatusUnknown {
			f.Severity = finding.Warning
		}
		f.Fixes = []finding.Fix{{Mode: rr.draft.deploymentMode()}} // the steps are filled in later, by fillFix
	}
}
