package wire

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

func offsetsAnswer(groups int, partitions ...int32) *kmsg.OffsetFetchResponse {
	resp := &kmsg.OffsetFetchResponse{Version: 9}
	for i := range groups {
		topic := kmsg.OffsetFetchResponseGroupTopic{Topic: "orders"}
		for _, p := range partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p, Offset: 100 + int64(p), LeaderEpoch: -1})
		}
		resp.Groups = append(resp.Groups, kmsg.OffsetFetchResponseGroup{Group: fmt.Sprint("g", i), Topics: []kmsg.OffsetFetchResponseGroupTopic{topic}})
	}
	return resp
}

func unusualOffsetsAnswer() []byte {
	resp := offsetsAnswer(2, 1, 0)
	ps := resp.Groups[0].Topics[0].Partitions
	ps[0].Metadata, ps[0].LeaderEpoch, ps[1].ErrorCode = new("AgAAA"), 7, int16(kafka.TopicAuthorizationFailed)
	ps[0].UnknownTags.Set(3, []byte("of a later version"))
	resp.Groups[1].ErrorCode, resp.Groups[1].Topics = int16(kafka.NotCoordinator), nil
	return resp.AppendTo(nil)
}

func TestParseOffsetsIsAllOrNothing(t *testing.T) {
	b := unusualOffsetsAnswer()
	want := []groupOffsets{
		{"g0", 0, []CommittedOffset{{"orders", 0, 100, -1, "", kafka.TopicAuthorizationFailed}, {"orders", 1, 101, 7, "AgAAA", nil}}},
		{"g1", int16(kafka.NotCoordinator), nil},
	}
	if got, err := parseOffsetFetch(b); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	wrong := [][]byte{append(slices.Clone(b), 0), make([]byte, len(b))}
	for n := range b {
		wrong = append(wrong, b[:n])
	}
	for _, body := range wrong {
		if got, err := parseOffsetFetch(body); got != nil || !errors.As(err, new(malformedError)) {
			t.Errorf("%x: got %v, %v; want a garbled answer", body, got, err)
		}
	}
}

// FuzzOffsetsAnswer compares parseOffsetFetch with kmsg.
func FuzzOffsetsAnswer(f *testing.F) {
	f.Add(unusualOffsetsAnswer())
	f.Add(offsetsAnswer(3, 2, 2, 9, -1, 0).AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := parseOffsetFetch(b)
		if err != nil && !isAsKmsgWrites(b) {
			return
		}
		resp := &kmsg.OffsetFetchResponse{Version: 9}
		if theirs := resp.ReadFrom(b); (theirs == nil) != (err == nil) || len(got) != len(resp.Groups) {
			t.Fatalf("%d groups, %v; kmsg: %d, %v", len(got), err, len(resp.Groups), theirs)
		}
		byText := func(a, b CommittedOffset) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
		for i, g := range resp.Groups {
			var want []CommittedOffset
			for _, topic := range g.Topics {
				for _, p := range topic.Partitions {
					want = append(want, CommittedOffset{topic.Topic, p.Partition, p.Offset, p.LeaderEpoch, stringOrEmpty(p.Metadata), errorFromCode(p.ErrorCode)})
				}
			}
			slices.SortFunc(want, byText)
			slices.SortFunc(got[i].offsets, byText)
			if got[i].id != g.Group || got[i].code != g.ErrorCode || !slices.Equal(got[i].offsets, want) {
				t.Fatalf("got %v; kmsg: %s %d %v", got[i], g.Group, g.ErrorCode, want)
			}
		}
	})
}

func isAsKmsgWrites(b []byte) bool {
	resp := &kmsg.OffsetFetchResponse{Version: 9}
	return resp.ReadFrom(b) == nil && bytes.Equal(resp.AppendTo(nil), b)
}

func BenchmarkOffsetsAnswer(b *testing.B) {
	body := offsetsAnswer(groupsPerRequest, 3, 19, 7, 0, 12, 5, 16, 1, 9, 14, 2, 18, 6, 11, 4, 15, 8, 13, 10, 17).AppendTo(nil)
	b.Run("parseOffsets", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if _, err := parseOffsetFetch(body); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("kmsg", func(b *testing.B) {
		b.ReportAllocs()
		for req := (&kmsg.OffsetFetchRequest{Version: 9}); b.Loop(); {
			if err := decodeResponseBody(req, req.ResponseKind(), body); err != nil {
				b.Fatal(err)
			}
		}
	})
}
