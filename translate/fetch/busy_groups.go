package fetch

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// translateBusy gives the commits that tolerate it the bound from the nearest offset sync, and removes them from p. The
// checker must accept that bound without a new assumption, as it does where the logs balance.
func (l *locator) translateBusy(p *partitionPair, history *ranges.BoundedSyncHistory, src, dst *partitionReader) {
	var busy []int
	var commits []int64
	for _, i := range p.indexes {
		x, a := &l.positions[i], &l.answers[i]
		isConfirmed := a.ResumeAt == nil && !a.EpochUnchecked && p.src.Start <= x.Offset && x.Offset <= p.src.End
		if x.Tolerance != nil && isConfirmed && len(x.CompareOffsets) == 0 {
			busy, commits = append(busy, i), append(commits, x.Offset)
		}
	}
	if len(busy) == 0 || !p.verified.MayBalance() {
		return
	}
	nearby := history.SyncsAround(commits)
	finder := search.NewLocator(src, dst, nearby.KeptSyncs(), p.matchOptions(src, dst))
	var found proposedOffsets
	for _, i := range busy {
		// The single syncs are kept only for the newest offsets. For older ones, the index knows how far apart they were.
		x := &l.positions[i]
		proposal := cmp.Or(p.proposeAtSync(finder, nearby, x), p.proposeAtSync(finder, &history.Index, x))
		if proposal != nil {
			found.at, found.proposals = append(found.at, i), append(found.proposals, proposal)
		}
	}
	l.acceptIfVerified(p, finder, found)
}

// proposeAtSync returns nil if the offset syncs give no bound within the request's tolerance.
func (p *partitionPair) proposeAtSync(finder *search.Locator, syncs ranges.OffsetLocator, x *planner.TranslationRequest) *search.Proposal {
	ends := ranges.LogEnds{Source: p.src.End, Target: p.dst.End}
	bounds, isBounded := syncs.Locate(x.Offset, ends)
	if !isBounded {
		return nil
	}
	counted, isBalanced := bounds.Counted(x.Offset, ends)
	isInLog := p.dst.Start <= bounds.Low && bounds.Low <= p.dst.LastStable
	isTolerated := bounds.Low >= x.Tolerance.MinOffset && min(counted, p.dst.End)-bounds.Low <= x.Tolerance.MaxDuplicates
	if !isBalanced || !isInLog || !isTolerated {
		return nil
	}
	return finder.ProposeAtOffsetSync(x.Offset, bounds.Low, counted)
}
