package causes

import (
	"cmp"
	"sort"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// sortResults puts the results that need attention first, and returns their rows in that order. Each row goes on pointing to its own.
func sortResults(flows []Flow) []*Row {
	var rows byAttention
	for _, f := range flows {
		for _, ofKind := range [][]Row{f.Rows, f.ReturnedRows, f.StaleRows} {
			for i := range ofKind {
				rows = append(rows, &ofKind[i])
			}
		}
	}
	sort.Sort(rows)
	return rows
}

// byAttention sorts rows together with the array of their results, since a sorted copy would take as much memory again. The
// result of the n-th row is the n-th of that array.
type byAttention []*Row

func (rows byAttention) Len() int { return len(rows) }

func (rows byAttention) Swap(i, j int) {
	a, b := rows[i], rows[j]
	*a.Result, *b.Result = *b.Result, *a.Result
	a.Result, b.Result = b.Result, a.Result
	rows[i], rows[j] = b, a
}

func (rows byAttention) Less(i, j int) bool {
	a, b := rows[i].Result, rows[j].Result
	if attentionRank(a) != attentionRank(b) {
		return attentionRank(a) < attentionRank(b)
	}
	return cmp.Or(strings.Compare(a.Flow, b.Flow), strings.Compare(a.Group, b.Group),
		strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition)) < 0
}

func attentionRank(r *finding.PartitionResult) int {
	switch {
	case r.Disposition == finding.DispositionFaulty:
		return 0
	case r.Disposition == finding.DispositionUnknown:
		return 1
	case r.Status.State == finding.PartitionPending:
		return 2
	case r.Status.State != finding.PartitionOK:
		return 3
	case r.Disposition == finding.DispositionIntended:
		return 5
	}
	return 4
}
