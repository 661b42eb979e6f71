package cutover

import (
	"reflect"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func committed(offset int64, members ...string) map[string]apply.LiveGroup {
	return map[string]apply.LiveGroup{"billing": {Members: members,
		Offsets: map[kafka.TopicPartition]apply.LiveOffset{{Topic: "orders"}: {CommittedOffset: plan.CommittedOffset{Offset: offset}}}}}
}

func stillObservation(second int) *observation {
	return &observation{time: time.Unix(1000+int64(second), 0),
		from: clusterActivity{groups: committed(5), ends: map[string][]int64{"orders": {7, 9}}},
		to:   clusterActivity{groups: committed(3), ends: map[string][]int64{"a.orders": {5, 9}}}}
}

func TestEveryKindOfActivityIsNamed(t *testing.T) {
	orders, billing := []string{"orders"}, []string{"billing"}
	for name, c := range map[string]struct {
		change func(*observation)
		want   []Wait
	}{
		"nothing":    {func(*observation) {}, nil},
		"one record": {func(o *observation) { o.from.ends["orders"][1]++ }, []Wait{{Kind: WaitProducers, Names: orders}}},
		"added partition": {
			func(o *observation) { o.from.ends["orders"] = []int64{7, 9, 0} },
			[]Wait{{Kind: WaitProducers, Names: orders}},
		},
		"transaction": {func(o *observation) { o.from.withTransaction = orders }, []Wait{{Kind: WaitTransactions, Names: orders}}},
		"member": {
			func(o *observation) { o.from.groups = committed(6, "m") },
			[]Wait{{Kind: WaitConsumers, Names: billing, Detail: "m"}},
		},
		"assign()": {func(o *observation) { o.from.groups = committed(6) }, []Wait{{Kind: WaitCommits, Names: billing}}},
		"target member": {
			func(o *observation) { o.to.groups = committed(3, "m") },
			[]Wait{{Kind: WaitTargetConsumers, Names: billing, Detail: "m"}},
		},
		"target record": {
			func(o *observation) { o.to.ends["a.orders"][0]++ },
			[]Wait{{Kind: WaitTargetRecords, Names: []string{"a.orders"}}},
		},
		"offset sync": {func(o *observation) { o.to.groups = committed(4) }, nil},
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
	first.from.ends["orders"][0]--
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
		want   []Wait
	}{
		{committed(5, "m"), []Wait{{Kind: WaitConsumers, Names: []string{"billing"}, Detail: "m"}}},
		{committed(5), nil},
		{committed(6), nil},
		{committed(7), []Wait{{Kind: WaitCommits, Names: []string{"billing"}}}},
	} {
		o := stillObservation(second)
		o.from.groups = step.groups
		if isStill := log.add(o); isStill != (second == 1) || !reflect.DeepEqual(log.waits(), step.want) {
			t.Errorf("second %d: still %v, waits %+v; want %+v", second, isStill, log.waits(), step.want)
		}
	}
}
