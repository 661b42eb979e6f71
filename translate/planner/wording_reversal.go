package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

func (c commitOfOppositeFlow) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("offset %d of group %s in %s on %s seems to come from %s, which has written checkpoints after the direction "+
			"of replication was reversed. It may lie past records that no consumer has processed",
			c.row.SourceCommit.Offset, c.groupID(), c.row.SourcePartition(), d.from.Alias, loops.OppositeName(d.flow)),
		fix: advise("run mm2doctor diagnose, which shows how to restore the group's offset. If its consumers have reached that offset, "+
			"%s accepts it", option.AllowSkip),
	}
}

func (u uncomparedEarlierRecords) describe(*Draft) message {
	return message{
		topics: u.topics,
		reason: fmt.Sprintf("the offsets in %s may skip records: %s", abbreviatedList(u.topics), offsetbounds.DescribeObstacle(u.row, u.obstacle)),
		fix:    advise("let translate compare those records: omit --no-records, or raise --read-budget"),
	}
}
