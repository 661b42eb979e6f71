package obstacle

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
)

// uncheckedReplication returns an obstacle if the diagnosis could not tell whether records are replicated.
func uncheckedReplication(r *finding.Report) []cutover.Obstacle {
	const retry = "If MirrorMaker 2 has just started, try again in a minute. " +
		"Otherwise mm2doctor diagnose -v shows what is unknown."
	for _, s := range r.Stages {
		if s.Stage == finding.StageReplication && s.Status == "unknown" {
			return []cutover.Obstacle{{
				ID:           cutover.UnknownReplication,
				Title:        "Replication could not be checked",
				Cause:        "it is unknown whether all records are being replicated, although " + s.Text,
				Fix:          advice.TextFix(retry),
				IsAcceptable: true,
				IsUnknown:    true,
			}}
		}
	}
	return nil
}
