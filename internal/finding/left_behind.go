package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NameFailover names the failover that has left records behind, in the same way on every screen.
func NameFailover(l *snapshot.LeftBehind) string {
	return "the failover of " + time.UnixMilli(l.FailedOver).UTC().Format("2006-01-02 15:04Z")
}

// DescribeExport says, in a sentence without its period, where the records that a failover has left behind were saved.
func DescribeExport(l *snapshot.LeftBehind) string {
	var sentences []string
	switch files := strings.Join(l.Files, ", "); {
	case files != "" && l.IsSaved() && len(l.ExportFaults) == 0:
		return "They are saved in " + files
	case files != "":
		sentences = append(sentences, "Some of them are saved in "+files)
	case len(l.ExportFaults) == 0:
		return "No export of them is known"
	}
	for _, fault := range l.ExportFaults {
		sentences = append(sentences, DescribeExportFault(fault))
	}
	return strings.Join(sentences, ". ")
}

// DescribeExportFault returns a sentence without its period.
func DescribeExportFault(fault snapshot.ExportFault) string {
	return "The export " + fault.File + " cannot be relied on: " + fault.Reason
}

// ListPassed lists groups with their numbers of records, the highest first: "slow 34, billing 8". A limit of 0 lists all.
func ListPassed(groups []snapshot.PassedRecords, limit int) string {
	groups = slices.SortedStableFunc(slices.Values(groups), func(a, b snapshot.PassedRecords) int {
		return cmp.Compare(b.Records.Max, a.Records.Max)
	})
	var parts []string
	for i, g := range groups {
		if i == limit && limit > 0 {
			parts = append(parts, "and "+CountWithNoun(len(groups)-i, "more group"))
			break
		}
		parts = append(parts, fmt.Sprintf("%s %s", g.Group, CountOf(g.Records)))
	}
	return strings.Join(parts, ", ")
}

// MaxListedPassed is the limit of ListPassed for a screen.
const MaxListedPassed = 12
