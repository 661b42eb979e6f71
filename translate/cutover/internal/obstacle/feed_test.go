package obstacle

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/feed"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
)

func TestFeed(t *testing.T) {
	changeWith := func(edit func(*feed.Change)) *feed.Change {
		described := []snapshot.Flow{flowOf(t, "a->b"), flowOf(t, "b->a"), flowOf(t, "c->b")}
		all := flow.NewModel(&snapshot.Snapshot{Flows: described}).Flows
		c := &feed.Change{Feed: repair.NewFeed(all[0], all[1], all[2]), EarlierSource: "c"}
		c.Topics.Missing = words("orders")
		edit(c)
		return c
	}
	startsLate := func(quality ofplan.EndQuality, duplicates int64) func(*feed.Change) {
		return func(c *feed.Change) {
			c.Topics.StartOffsets = map[kafka.TopicPartition]int64{{Topic: "orders"}: 40}
			c.Starts = feed.Starts{"orders": {Offsets: []int64{40}, Present: 40, Quality: quality, MaxDuplicates: duplicates}}
		}
	}
	unfed, twice := codes.TopicNotReplicated.String()+"[][orders]", codes.RecordsArriveTwice.String()+"[][orders]"
	for name, c := range map[string]struct {
		change *feed.Change
		want   outcome
	}{
		"no change":         {nil, outcome{}},
		"a new name":        {changeWith(func(*feed.Change) {}), outcome{unfed + "!", `"b" has had these topics from c->b`}},
		"the flow runs":     {changeWith(func(c *feed.Change) { c.Running = c.Topics.Flow }), outcome{unfed, "gets no records"}},
		"the same name":     {changeWith(startsLate(ofplan.ExactEnd, 0)), outcome{twice + "!", "up to 40 records a second time"}},
		"an unproved start": {changeWith(startsLate(ofplan.LowerBound, 7)), outcome{twice + "!", "Up to 7 records may arrive twice, in orders"}},
	} {
		c.want.check(t, name, Feed(aToB(), c.change))
	}
}

// With prefixed names, the standby is handed over before the producers have created their topics on the new source.
func TestFeedAwaitsTasksOnlyIfItHasATopic(t *testing.T) {
	for sourceTopic, wantsCheck := range map[string]bool{"c.orders": false, "orders": true} {
		all := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{flowOf(t, "a->b"), flowOf(t, "b->a", "b->a.topics=none")}}).Flows
		c := &feed.Change{Feed: repair.NewFeed(all[0], all[1], nil), SourceTopics: words(sourceTopic), Successors: words("orders")}
		if err := c.AddTopics(nil); err != nil {
			t.Fatal(err)
		}
		steps := c.Fix().Steps
		hasCheck := slices.ContainsFunc(steps, func(s finding.FixStep) bool { return strings.Contains(s.Text, "keep running") })
		if len(steps) == 0 || hasCheck != wantsCheck {
			t.Errorf("with %s on the source, a check of the tasks in %d steps: %v, want %v", sourceTopic, len(steps), hasCheck, wantsCheck)
		}
	}
}
