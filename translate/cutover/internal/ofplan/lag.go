package ofplan

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// LagWait returns a Wait that lists the topics with unreplicated records. It lists none in a failover,
// because a lost source replicates nothing more.
func LagWait(p *plan.Plan) cutover.Wait {
	if IsMadeWithoutSource(p) {
		return cutover.Wait{Kind: cutover.WaitLag}
	}
	return LagWaitOf(p.LogEnds)
}

// LagWaitOf returns a Wait with the total of the partitions' unreplicated records, and the topics that have any.
func LagWaitOf(ends []plan.LogEnd) cutover.Wait {
	w := cutover.Wait{Kind: cutover.WaitLag}
	for _, e := range ends {
		if e.Unreplicated > 0 {
			w.Names = append(w.Names, e.From.Topic)
			w.Records = w.Records + e.Unreplicated
		}
	}
	w.Names = sorted.Set(w.Names)
	return w
}

// LastKnownLag returns the replication lag of a lost source as the state file has it, or nil if none was recorded. The
// result sums the measured partitions, and has the time of the oldest measurement.
func LastKnownLag(p *plan.Plan) *history.LastKnownLag {
	lag := &history.LastKnownLag{TotalPartitions: len(p.LogEnds)}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			at, err := time.Parse(time.RFC3339, s.MeasuredAt)
			if c.Kind != plan.CaveatUnknownDataLoss || err != nil || s.Records == nil {
				continue
			}
			if lag.Time.IsZero() || at.Before(lag.Time) {
				lag.Time = at
			}
			lag.Offsets, lag.Partitions = lag.Offsets+*s.Records, lag.Partitions+1
		}
	}
	if lag.Partitions == 0 {
		return nil
	}
	return lag
}
