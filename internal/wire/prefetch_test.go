package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// TestPrefetchReturnsEachRecordOnce: a prefetched response must never take the place of a response that turned out to be invalid.
func TestPrefetchReturnsEachRecordOnce(t *testing.T) {
	for name, fault := range map[string]func(*kmsg.FetchResponseTopicPartition){
		"none":                 func(*kmsg.FetchResponseTopicPartition) {},
		"checksum":             func(p *kmsg.FetchResponseTopicPartition) { p.RecordBatches[headerSize]++ },
		"where the batch ends": func(p *kmsg.FetchResponseTopicPartition) { p.RecordBatches[atLastDelta+3] += 2 },
		"leader moved":         func(p *kmsg.FetchResponseTopicPartition) { p.ErrorCode, p.RecordBatches = 6, nil },
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				s := &fakePartition{end: 12, tamper: func(fetch int, p *kmsg.FetchResponseTopicPartition) {
					if fetch == 3 {
						fault(p)
					}
				}}
				var got, want []int64
				for base := int64(0); base < s.end; base += 2 {
					s.batches, want = append(s.batches, testBatch{base: base, lastDelta: 1, deltas: []int32{0, 1}}), append(want, base, base+1)
				}
				read := serve(t, s).ReadWholePartitions(ctx(t), "log", []int32{0}, ReadOptions{MaxBytes: 1}, func(r *kafka.Record) error {
					got = append(got, r.Offset)
					return nil
				})
				if read[0].Err != nil || !slices.Equal(got, want) {
					t.Errorf("%v, %v", got, read[0].Err)
				}
				if name == "none" && s.fetches != len(s.batches) {
					t.Errorf("%d fetches", s.fetches)
				}
			})
		})
	}
}

func TestReadWholePartitionsLeavesNoGap(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		s := &fakePartition{end: 8}
		for base := int64(0); base < s.end; base += 2 {
			s.batches = append(s.batches, testBatch{base: base, lastDelta: 1, deltas: []int32{0, 1}})
		}
		s.tamper = func(int, *kmsg.FetchResponseTopicPartition) { s.start = 6 }
		var got []int64
		err := serve(t, s).ReadWholePartitions(ctx(t), "log", []int32{0}, ReadOptions{MaxBytes: 1}, func(r *kafka.Record) error {
			got = append(got, r.Offset)
			return nil
		})[0].Err
		const want = "offsets 2 to 5 of log-0 were deleted during the read, by retention or manually; a new read starts at the new log start offset"
		if err == nil || err.Error() != want || !slices.Equal(got, []int64{0, 1}) {
			t.Errorf("%v, %v", got, err)
		}
	})
}
