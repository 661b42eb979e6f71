package follow

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestAnExcludedGroupIsStoredAndNeverWritten(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		const sink = "connect-s3-sink" // the default groups.exclude has connect-.*
		for _, commit := range []int64{120, 130, 140} {
			if commit == 140 {
				f = w.follow(careful)
			}
			w.a.commit(sink, commit)
			r := f.after(2 * time.Second)
			if len(r.Groups) != 1 || len(r.Changes) > 0 || w.b.offsets(sink) != nil {
				t.Fatalf("it is followed: %+v", r)
			}
			if p := w.stored(sink); p.Offset != commit || p.Target != commit-10 || !slices.Equal(w.readState().ExcludedGroups, []string{sink}) {
				t.Fatalf("%s", w.state)
			}
		}
		w.follow(plan.Options{AllGroups: true}).expect(2, sink, StateExact, 130)
		if excluded := w.readState().ExcludedGroups; len(excluded) > 0 {
			t.Errorf("still excluded: %v", excluded)
		}
	})
}

func TestStateHasLogEndsWhileGroupsAreIdle(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.write(1, 50)
		f.after(readEndsEvery)
		now := w.now.UnixMilli()
		want := []statefile.LogEnds{{Topic: "orders", Source: 300, Target: 290, Time: now, TargetEpoch: new(int32(0))},
			{Topic: "orders", Partition: 1, Source: 350, Target: 290, Time: now, TargetEpoch: new(int32(0))}}
		if got := w.readState().LogEnds; !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
