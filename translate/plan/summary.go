package plan

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// OnlyGroups returns a copy of the plan that has only these groups, with its own totals and digest, and without findings.
func (p *Plan) OnlyGroups(ids []string) *Plan {
	part := *p
	part.Groups, part.Summary, part.Findings = nil, Summary{}, []finding.Finding{}
	ids = slices.Sorted(slices.Values(ids))
	for _, g := range p.Groups {
		if _, isKept := slices.BinarySearch(ids, g.Group); isKept {
			part.Groups = append(part.Groups, g)
			part.Summary.Add(&g)
		}
	}
	part.SetDigest()
	return &part
}

// Add adds a group to the totals. A refused group without partitions counts as one refused partition.
func (s *Summary) Add(g *Group) {
	s.Groups++
	if g.Action == ActionRefused {
		s.RefusedGroups++
		if len(g.Rows) == 0 {
			s.Refused++
		}
	}
	for i := range g.Rows {
		r := &g.Rows[i]
		switch r.Action {
		case ActionCommit, ActionAlreadyCorrect:
			if r.Action == ActionCommit {
				s.ToCommit++
			} else {
				s.AlreadyCorrect++
			}
			s.Duplicates += r.Duplicates
			s.MaxDuplicates += r.MaxDuplicates + r.LateSyncDuplicates(r.CurrentCommit)
			s.Skipped += r.Skipped
			s.DeletedOnTarget += r.DeletedOnTarget
			s.Unreplicated += r.Unreplicated
			s.Missing += r.Missing
			s.MaxMissing += r.MaxMissing
			s.EvidenceLevels.Add(r.Level)
		case ActionRefused:
			s.Refused++
		case ActionLeaveUnchanged:
			s.LeftUnchanged++
		}
	}
}
