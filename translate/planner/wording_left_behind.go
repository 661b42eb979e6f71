package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// describe has the totals of all rows, since one choice decides them all.
func (u undecidedLeftBehind) describe(d *Draft) message {
	reason := fmt.Sprintf("the failover left records on %s that never reached %s. The groups have not consumed them all, "+
		"but have consumed the later records that came back", d.to.Alias, d.from.Alias)
	if last := d.recordedMoves().LastLeftOn(d.to.Alias); last != nil && len(last.Files) > 0 && !last.HasFailedBack() {
		reason += ". " + finding.DescribeExport(last)
	} else {
		reason += ". No export of them is known; mm2doctor cutover status shows how to save them"
	}
	text := d.leftBehind.AdviseReading() + u.owner.replayWarning() + ". Or: " + d.leftBehind.AdvisePassing()
	return message{topics: []string{u.row.TargetTopic}, reason: reason, fix: advice{text, []option.Option{option.Accept}}}
}

func (r readLeftBehind) describe(d *Draft) message {
	return message{
		topics: r.Topics,
		reason: fmt.Sprintf("%s start before the records that a failover left on %s, and get the later ones again",
			abbreviatedList(r.Groups()), d.to.Alias),
		fix: advise("use these offsets if the consumers tolerate the duplicates; in a failback, %s %s skips those records instead",
			option.Accept, plan.AcceptPassLeftBehind),
	}
}

func (p passedLeftBehind) describe(d *Draft) message {
	return message{
		topics: p.Topics,
		reason: fmt.Sprintf("the groups skip the records that the failover left on %s: %s", d.to.Alias, p.ListUnread()),
		fix:    advise("if consumers need them, replay their export to %s; mm2doctor explain way-back shows how", d.to.Alias),
	}
}
