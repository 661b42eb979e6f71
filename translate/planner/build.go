package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Build turns a Draft and the translations of its offsets into a Plan. answers must be in the order of
// Draft.OffsetsToTranslate; a missing one counts as not found. The plan has no digest yet, and only generic MirrorMaker 2
// instructions. Build a Draft only once.
func Build(d *Draft, answers []TranslationResult, tool finding.ToolInfo) *plan.Plan {
	d.discountReturnLag(answers)
	d.positions = nil // frees memory for a large plan
	d.resolveRows(answers)
	d.refuseUntranslatedRows(answers)
	d.decideActions()
	d.reportRisks(answers)

	p := d.emptyPlan(tool)
	p.LogEnds = d.logEnds(answers)
	p.Caveats = d.finalCaveats(answers, p.LogEnds)
	for _, g := range d.groups {
		g.group.Persistence = d.forecastOverwrite(g)
		d.markSyncedCheckpoints(g)
		d.markDueCheckpoints(g)
		p.NeedsRelease = p.NeedsRelease || slices.ContainsFunc(g.rows, (*rowDraft).needsRelease)
		g.group.Rows = g.finalRows()
		p.Groups = append(p.Groups, g.group)
		p.Summary.Add(&g.group)
	}
	d.setFindings(p, answers)
	p.ExpandMM2Actions(nil)
	return p
}

// emptyPlan returns a plan with its clusters, options and scope filled in, but no groups or findings yet.
func (d *Draft) emptyPlan(tool finding.ToolInfo) *plan.Plan {
	p := &plan.Plan{
		SchemaVersion:  plan.SchemaVersion,
		Tool:           tool,
		Command:        "translate",
		CreatedAt:      formatTime(d.snap.TakenAt),
		Flow:           d.flow.Name(),
		Direction:      "forward",
		From:           clusterInfo(d.from, d.sel.SourceLost),
		To:             clusterInfo(d.to, false),
		Options:        d.sel.Options,
		Scope:          d.scope,
		TopicPairs:     d.topicPairs,
		Groups:         make([]plan.Group, 0, len(d.groups)),
		ExcludedGroups: d.excluded,
		OmittedGroups:  d.omitted,
		UnsetGroups:    d.unsetGroups,
		EmptyTopics:    slices.Sorted(slices.Values(d.emptyTopics)),
	}
	p.IsCertified, p.NamesLeftBehind = true, len(d.sel.Failovers) > 0
	if d.sel.Reverse {
		p.Direction = "reverse"
	}
	if d.sel.SourceLost {
		p.Summary.Unknown.NotMirrored = unknownWhenLost
	}
	return p
}

// resolveRows gives each row (one group's offset in one partition) its target offset, or the problem that refuses it.
func (d *Draft) resolveRows(answers []TranslationResult) {
	// Collect first what one row's result means for others: the current log offsets, and the --topic-map entries that a
	// matching record confirms.
	d.confirmedMaps = map[string]bool{}
	for x := range d.rows {
		t := x.answerIn(answers)
		updateLogBounds(x.row, t)
		if x.isRemapped && t.RecordMatch != nil && verdictsOfRecords[t.RecordMatch.Verdict].FoundFirstUnconsumed() {
			d.confirmedMaps[x.row.Topic] = true
		}
	}

	for _, g := range d.groups {
		g.refuseIfRecordsMoved(answers)
		for _, x := range g.rows {
			t := *x.answerIn(answers) // a copy, because resolveRow changes it
			d.resolveRow(g, x, &t)
			d.addCostsOfMove(g, x)
			if x.row.LeftBehind != nil {
				d.leftBehind.Add(g.group.Group, x.row)
			}
			if _, isCostly := x.problem.(costlyOffset); isCostly {
				d.mostDuplicates = max(d.mostDuplicates, x.row.Obstacle.Duplicates.Max)
			}
		}
		g.group.UnreplicatedRewind = d.unreplicatedRewindOf(g)
	}
}

// reportRisks warns of what may harm consumers although their offsets are accepted. The order matters, since a row
// keeps only one reason to doubt its count of skipped records.
func (d *Draft) reportRisks(answers []TranslationResult) {
	d.reportLoop()
	d.reportLackedTopics()
	d.findLostRecords()
	d.reportAbsent()
	d.reportShortTargets()
	d.reportMisplacedRecords(answers)
	d.reportEarlierRecords(answers)
	d.reportUncomparedEarlierRecords()
	d.reportRecreatedSources()
	d.reportRecreatedTargets()
	d.reportNewerTopics()
	d.reportObstacles()
	d.reportLeftBehind()
	d.reportStoredHolds()
	d.reportSuspect()
	d.reportStoredDoubts()
	d.reportEndedEpochs()
	d.reportRewoundConsumers()
	d.reportUnprovedMaps()
}

// finalCaveats adds the caveats about the data, such as replication lag, and returns all of the plan's caveats. The new
// ones come before those that NewDraft added about the selection, because -o brief may cut the list.
func (d *Draft) finalCaveats(answers []TranslationResult, ends []plan.LogEnd) []plan.Caveat {
	d.reportOmittedGroups()
	ofSelection := len(d.caveats)
	if d.sel.SourceLost {
		d.reportDeletedOffsets()
		d.markUnreplicatedUnknown()
		d.reportLastKnownLag()
		d.reportStateAge()
		d.reportStaleState()
		d.reportUnsettledSurplus()
		d.reportFailedReads(answers)
	} else {
		d.reportUnreplicated(ends)
		d.reportActiveProducers(answers)
		d.reportTransforms()
	}
	d.reportClampedOverrides()
	d.reportUnusedState()
	d.reportUnread(answers)
	return slices.Concat(d.caveats[ofSelection:], d.caveats[:ofSelection])
}
