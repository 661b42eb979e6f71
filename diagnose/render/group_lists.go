package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// missingGroupsNote says that the report may not cover every group. It is empty if it does, or if a stage says so.
func (p *printer) missingGroupsNote() string {
	var clusters []string
	lacks, isOfMM2 := "lacks", true
	for _, list := range p.report.Summary.IncompleteGroupLists {
		if list.IsInStages {
			continue
		}
		clusters, isOfMM2 = append(clusters, list.Cluster), isOfMM2 && list.UsesMM2Credentials
		if list.Cause == finding.GroupListUnconfirmed {
			lacks = "may lack"
		}
	}
	if len(clusters) == 0 {
		return ""
	}
	note := "Groups may be missing: this principal " + lacks + " Describe on cluster " + strings.Join(clusters, " and ") + "."
	if isOfMM2 {
		note += " MirrorMaker 2 would miss them too."
	}
	return note + " --group NAME checks one that is not listed."
}
