package quiet

import (
	"reflect"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func committed(offset int64, members ...string) map[string]apply.LiveGroup {
	return map[string]apply.LiveGroup{"billing": {Members: members,
		Offsets: map[kafka.TopicPartition]apply.LiveOffset{{Topic: "orders"}: {CommittedOffset: plan.CommittedOffset{Offset: offset}}}}}
}

func stillObservation(second int) *sighting.Observation {
	return &sighting.Observation{Time: time.Unix(1000+int64(second), 0),
		From: sighting.Activity{Groups: committed(5), Ends: map[string][]int64{"orders": {7, 9}}},
		To:   sighting.Activity{Groups: committed(3), Ends: map[string][]int64{"a.orders": {5, 9}}}}
}

func TestEveryKindOfActivityIsNamed(t *testing.T) {
	orders, billing := []string{"orders"}, []string{"billing"}
	for name, c := range map[string]struct {
		change func(*sighting.Observation)
		want   []cutover.Wait
	}{
		"nothing": {func(*sighting.Observation) {}, nil},
		"one record": {
			func(o *sighting.Observation) { o.From.Ends["orders"][1]++ },
			[]cutover.Wait{{Kind: cutover.WaitProducers, Names: orders}},
		},
		"added partition": {
			func(o *sighting.Observation) { o.From.Ends["orders"] = []int64{7, 9, 0} },
			[]cutover.Wait{{Kind: cutover.WaitProducers, Names: orders}},
		},
		"transaction": {
			func(o *sighting.Observation) { o.From.WithTransaction = orders },
			[]cutover.Wait{{Kind: cutover.WaitTransactions, Names: orders}},
		},
		"member": {
			func(o *sighting.Observation) { o.From.Groups = committed(6, "m") },
			[]cutover.Wait{{Kind: cutover.WaitConsumers, Names: billing, Detail: "m"}},
		},
		"assign()": {
			func(o *sighting.Observation) { o.From.Groups = committed(6) },
			[]cutover.Wait{{Kind: cutover.WaitCommits, Names: billing}},
		},
		"target member": {
			func(o *sighting.Observation) { o.To.Groups = committed(3, "m") },
			[]cutover.Wait{{Kind: cutover.WaitTargetConsumers, Names: billing, Detail: "m"}},
		},
		"target record": {
			func(o *sighting.Observation) { o.To.Ends["a.orders"][0]++ },
			[]cutover.Wait{{Kind: cutover.WaitTargetRecords, Names: []string{"a.orders"}}},
		},
		"offset sync": {func(o *sighting.Observation) { o.To.Groups = committed(4) }, nil},
	} {
		log, next := newActivityLog(10*time.Second, false), stillObservation(1)
		if log.add(stillObservation(0)) {
			t.Errorf("%s: one observation counts as still", name)
		}
		c.change(next)
		if isStill := log.add(next); isStill != (c.want == nil) || !reflect.DeepEqual(log.waits(), c.want) {
			t.Errorf("%s: still %v, waits %+v; want %+v", name, isStill, log.waits(), c.want)
		}
	}
}

func TestProducerIsNamedForOneQuietPeriod(t *testing.T) {
	log, first := newActivityLog(10*time.Second, false), stillObservation(0)
	first.From.Ends["orders"][0]--
	log.add(first)
	for second, want := range []int{1: 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 0} {
		if second == 0 {
			continue
		}
		if log.add(stillObservation(second)); len(log.waits()) != want {
			t.Errorf("second %d: %+v", second, log.waits())
		}
	}
}

func TestLastCommitOfAMemberIsNotOneWithoutMembers(t *testing.T) {
	log := newActivityLog(10*time.Second, false)
	for second, step := range []struct {
		groups map[string]apply.LiveGroup
		want   []cutover.Wait
	}{
		{committed(5, "m"), []cutover.Wait{{Kind: cutover.WaitConsumers, Names: []string{"billing"}, Detail: "m"}}},
		{committed(5), nil},
		{committed(6), nil},
		{committed(7), []cutover.Wait{{Kind: cutover.WaitCommits, Names: []string{"billing"}}}},
	} {
		o := stillObservation(second)
		o.From.Groups = step.groups
		if isStill := log.add(o); isStill != (second == 1) || !reflect.DeepEqual(log.waits(), step.want) {
			t.Errorf("second %d: still %v, waits %+v; want %+v", second, isStill, log.waits(), step.want)
		}
	}
}
