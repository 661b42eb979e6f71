package report

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// askAboutSilentWorker adds the command that shows whether a Connect worker runs, if it has not answered.
func askAboutSilentWorker(model *flow.Model, r *finding.Report) {
	for i, f := range model.Flows {
		// A flow that is being left is not to be started.
		info := &r.Flows[i]
		if !activity.IsWorkerSilent(f) || info.SignOfStop == "" || info.MayBeLeft {
			continue
		}
		if s := r.Summary; s.Verdict == finding.VerdictUnknown && s.Errors+s.Warnings == 0 || r.OpenQuestion != nil {
			r.OpenQuestion = silentWorkerQuestion(f)
		} else { // a report with a finding has no open question, unless it suspects a stop
			info.SignOfStop += " (`" + listConnectorsCommand(f) + "` on the worker's host decides)"
		}
		return
	}
}

func listConnectorsCommand(f *flow.Flow) string {
	return repair.CurlWorkerCommand(f, "", "/connectors")
}

func silentWorkerQuestion(f *flow.Flow) *finding.OpenQuestion {
	q := &finding.OpenQuestion{
		Flow:         f.Name(),
		LikelyCauses: []string{"the worker is stopped or hangs", "the URL is wrong, or cannot be reached from here"},
		Advice:       "Run this on the worker's host. If it fails there too, start the worker, or correct the URL:",
		Command:      listConnectorsCommand(f),
	}
	advertised := f.Dst.AdvertisedConnectURLs()
	isGiven := func(url string) bool { return strings.TrimRight(url, "/") == f.ConnectURL }
	if len(advertised) > 0 && !slices.ContainsFunc(advertised, isGiven) {
		var flag string
		q.Advice, flag = repair.ConnectURLFlag(f.Dst)
		q.Command = repair.DiagnoseAgainCommand(f, flag)
	}
	return q
}
