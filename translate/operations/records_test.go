package operations_test

import (
	"fmt"
	"reflect"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/translate/operations"
)

func TestRepeatedComparisonReadsOnlyAfterAChange(t *testing.T) {
	a, b := newSite(t, "a", "b"), newSite(t, "b", "a")
	a.produce(1050)
	a.replicate(b, 50, 1050)
	a.commit("billing", 470)
	b.commit("billing", 420)
	var fetches atomic.Int64
	for _, s := range []*site{a, b} {
		s.cluster.ControlKey(int16(kmsg.Fetch), func(kmsg.Request) (kmsg.Response, error, bool) {
			fetches.Add(1)
			return nil, nil, false
		})
	}
	cutTarget := func(offset int64) {
		offsets := kadm.Offsets{}
		offsets.AddOffset("orders", 0, offset, -1)
		must(kadm.NewClient(b.client).DeleteRecords(t.Context(), offsets))
	}
	const config = "clusters = a, b\na.bootstrap.servers = %s\nb.bootstrap.servers = %s\na->b.enabled = true\n%s"
	s := open(t, fmt.Sprintf(config, a.address, b.address, identity))
	repeated := &operations.RecordComparer{IsRepeated: true}
	var elapsed time.Duration
	for _, step := range []struct {
		name    string
		change  func()
		isFetch bool
	}{
		{"first", func() {}, true},
		{"idle", func() {}, false},
		{"growing logs", func() { a.produce(50); a.replicate(b, 1050, 1100) }, false},
		{"an hour later", func() { elapsed += time.Hour }, true},
		{"an idle hour later", func() { elapsed += time.Hour }, false},
		{"commit on the source", func() { a.commit("billing", 480) }, true},
		{"commit on the target", func() { b.commit("billing", 440) }, true},
		{"new source leader", a.cluster.ShufflePartitionLeaders, true},
		{"new target leader", b.cluster.ShufflePartitionLeaders, true},
		{"retention below the group", func() { cutTarget(100) }, false},
		{"retention passes the group", func() { cutTarget(500) }, true},
		{"unreplicated commit", func() { a.produce(50); a.commit("billing", 1120) }, true},
		{"still unreplicated", func() {}, false},
		{"replicated", func() { a.replicate(b, 1100, 1150) }, true},
		{"replicated again", func() { a.replicate(b, 1090, 1150) }, true},
	} {
		step.change()
		snap := must(s.TakeSnapshot(t.Context()))
		snap.TakenAt += elapsed.Milliseconds()
		compare := func(c *operations.RecordComparer) any {
			if err := c.AddComparisons(t.Context(), s, snap); err != nil {
				t.Fatal(err)
			}
			return snap.Flows[0].RecordComparisons[0]
		}
		want := compare(&operations.RecordComparer{})
		fetches.Store(0)
		if got := compare(repeated); fetches.Load() > 0 != step.isFetch || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %d fetches; got %+v, want %+v", step.name, fetches.Load(), got, want)
		}
	}
}
