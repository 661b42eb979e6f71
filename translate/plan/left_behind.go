package plan

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LeftBehind describes, for one group and partition of a failback, the records that the failover has left on the cluster
// to which the group returns. They lie below those that came back, so the group can read them only together with
// everything that it has consumed since.
type LeftBehind struct {
	Range proof.Range `json:"range"`
	// IsLocated is set if Range holds no other record.
	IsLocated bool       `json:"located,omitempty"`
	Records   loss.Count `json:"records"`
	// Unread counts those that the group has not consumed, and Duplicates what it gets twice if it starts before them.
	Unread     loss.Count `json:"unread"`
	Duplicates loss.Count `json:"duplicates"`
	IsPassed   bool       `json:"passed,omitempty"`
	// IsFromHistory is set if only the history names the records, as those of an earlier failover. They cannot be passed alone.
	IsFromHistory bool `json:"fromHistory,omitempty"`
}

// LeftBehindTotals sums up the LeftBehind of rows.
type LeftBehindTotals struct {
	Offsets    int
	Unread     []snapshot.PassedRecords // by group, in the order in which they were added
	Duplicates loss.Count
	Topics     []string // on the target, sorted
	// MayHaveOthers is set if a range may also hold records that came back, and that the groups have not consumed.
	MayHaveOthers bool
}

// Add counts a row of a group, whose LeftBehind must be set. All rows of a group must be added one after the other.
func (t *LeftBehindTotals) Add(group string, r *Row) {
	left := r.LeftBehind
	if i, isListed := slices.BinarySearch(t.Topics, r.TargetTopic); !isListed {
		t.Topics = slices.Insert(t.Topics, i, r.TargetTopic)
	}
	if n := len(t.Unread); n == 0 || t.Unread[n-1].Group != group {
		t.Unread = append(t.Unread, snapshot.PassedRecords{Group: group})
	}
	own := &t.Unread[len(t.Unread)-1]
	own.Records = own.Records.Plus(left.Unread)
	t.Offsets++
	t.MayHaveOthers = t.MayHaveOthers || !left.IsLocated && left.Unread.Max > left.Unread.Min
	t.Duplicates = t.Duplicates.Plus(left.Duplicates)
}

// Groups returns the names of the groups.
func (t *LeftBehindTotals) Groups() []string {
	return slices.Clip(lists.Map(t.Unread, func(g snapshot.PassedRecords) string { return g.Group }))
}

// ListUnread lists the groups with their numbers of records, for a screen.
func (t *LeftBehindTotals) ListUnread() string {
	return finding.ListPassed(t.Unread, finding.MaxListedPassed)
}

// AdviseReading returns a sentence, without its period, on the first of the two choices.
func (t *LeftBehindTotals) AdviseReading() string {
	return fmt.Sprintf("Add --accept %s to start the groups before them. That causes %s in all, and more while the applications run",
		AcceptReadLeftBehind, finding.CountOf(t.Duplicates).WithNoun("duplicate"))
}

// AdvisePassing returns a sentence, without its period, on the second.
func (t *LeftBehindTotals) AdvisePassing() string {
	if t.MayHaveOthers {
		return fmt.Sprintf("Add --accept %s to skip these records: %s. The upper limits include neighbouring records whose origins "+
			"were deleted, and which no export has. You can replay the export afterwards", AcceptPassLeftBehind, t.ListUnread())
	}
	return fmt.Sprintf("Add --accept %s to skip these records and no others: %s. You can replay them afterwards",
		AcceptPassLeftBehind, t.ListUnread())
}

// LeftBehind sums up all rows that have such records, whether or not they are refused.
func (p *Plan) LeftBehind() (totals LeftBehindTotals) {
	for g, r := range p.Rows() {
		if r.LeftBehind != nil {
			totals.Add(g.Group, r)
		}
	}
	return totals
}
