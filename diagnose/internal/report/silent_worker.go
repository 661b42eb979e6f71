package report

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// flowWithSilentWorker returns the index of the first flow whose Connect worker has not answered and may be stopped, or -1.
func flowWithSilentWorker(model *flow.Model, infos []finding.FlowInfo) int {
	for i, f := range model.Flows {
		// A flow that is being left is not to be started.
		if activity.IsWorkerSilent(f) && infos[i].SignOfStop != "" && !infos[i].MayBeLeft {
			return i
		}
	}
	return -1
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
