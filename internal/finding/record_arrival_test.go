package finding

import (
	"encoding/json"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestRecordArrivalWording(t *testing.T) {
	known := snapshot.KnownFact[int64]
	notCounted := []NotCounted{{MayBeMarkers, 2, 1200}, {NoUsableSyncs, 3, 0}}
	for _, c := range []struct {
		arrival          RecordArrival
		headline, detail string
	}{
		{RecordArrival{State: ArrivalSeen, LagRecords: known(0), NotCounted: notCounted}, "the records of all 12 partitions arrive on b",
			"replication lag 0 records; not counted: 1,200 offsets that may be transaction markers, any gaps in 3 partitions without usable offset syncs"},
		{RecordArrival{State: ArrivalSeen, Missing: CountBetween(400, 400)}, "new records of all 12 partitions arrive on b", "gaps of 400 records"},
		{RecordArrival{State: ArrivalStalled, StalledPartitions: 2, LagRecords: known(4800), LagAgeMs: known(30_000)},
			"the records of 2 of 12 partitions do not arrive on b", "replication lag 4,800 records, the oldest from " + FormatAge(30_000) + " ago"},
		{RecordArrival{State: ArrivalUnknown, UnknownPartitions: 1, Why: ArrivalDoubt{DoubtInWords, "no leader"}, LagRecords: known(7)},
			"it is unknown whether the records of 1 of 12 partitions arrive on b", "replication lag 7 records; no leader"},
		{RecordArrival{State: ArrivalStopped}, "replication to b has stopped", ""},
	} {
		a := c.arrival
		a.Target, a.Partitions = "b", 12
		if a.Headline() != c.headline || a.Detail() != c.detail {
			t.Errorf("got %q and %q, want %q and %q", a.Headline(), a.Detail(), c.headline, c.detail)
		}
	}
}

func TestArrivalDoubtIsTextInJSON(t *testing.T) {
	for want, arrival := range map[string]RecordArrival{
		`{"target":"b","state":"arriving"}`: {Target: "b", State: ArrivalSeen},
		`{"target":"b","state":"unknown","why":"no record of orders-0 has arrived yet"}`: {
			Target: "b", State: ArrivalUnknown, Why: ArrivalDoubt{DoubtNothingArrived, "orders-0"},
		},
	} {
		if got, err := json.Marshal(arrival); err != nil || string(got) != want {
			t.Errorf("got %s and %v, want %s", got, err, want)
		}
		var read RecordArrival
		if err := json.Unmarshal([]byte(want), &read); err != nil || read.Detail() != arrival.Detail() {
			t.Errorf("%s is read as %q: %v", want, read.Detail(), err)
		}
	}
}
