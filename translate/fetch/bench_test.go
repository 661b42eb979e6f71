package fetch

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// BenchmarkGroups translates 1,000 groups on 20 partitions of 5,000 records with an offset sync every 100, and compares that with the cost
// of fetching the groups' offsets.
func BenchmarkGroups(b *testing.B) {
	const groups, partitions, records = 1000, 20, 5000
	w := mirror(b, 1, flowSpec{partitions: partitions, records: records, every: 100})
	var ps []planner.TranslationRequest
	adm := kadm.NewClient(w.a.client)
	names := make([]string, groups)
	for g := range groups {
		names[g] = fmt.Sprintf("group-%04d", g)
		os := kadm.Offsets{}
		for p := range int32(partitions) {
			at := int64((g*7919 + int(p)*104729) % records)
			os.AddOffset("orders", p, at, -1)
			ps = append(ps, w.position(names[g], p, at))
		}
		fakekafka.Commit(b, adm, names[g], os.Sorted()...)
	}
	b.Run("offsets", func(b *testing.B) {
		for b.Loop() {
			if n := len(w.a.read.FetchCommittedOffsets(b.Context(), names)); n != groups {
				b.Fatal(n)
			}
		}
	})
	for _, c := range []struct {
		name string
		o    Options
	}{{"ranges", Options{}}, {"records", Options{CompareRecords: true}}, {"records in turn", Options{CompareRecords: true, Parallelism: 1}}} {
		b.Run(c.name, func(b *testing.B) {
			var st Stats
			for b.Loop() {
				var as []planner.TranslationResult
				as, st = locate(b, w, ps, c.o)
				for i, a := range as {
					if c.o.CompareRecords && a.RecordMatch.Offset != w.want(ps[i]) {
						b.Fatalf("%+v", a)
					}
				}
			}
			b.ReportMetric(float64(st.UsageByCluster["a"].Bytes+st.UsageByCluster["b"].Bytes)/1e6, "MB/op")
			b.ReportMetric(float64(st.UsageByCluster["a"].Fetches+st.UsageByCluster["b"].Fetches), "pages/op")
		})
	}
}
