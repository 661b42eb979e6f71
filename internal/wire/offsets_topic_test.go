package wire

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// TestGroupPartition checks a group's __consumer_offsets partition. The hashes were computed in Java.
func TestGroupPartition(t *testing.T) {
	for _, tt := range []struct {
		group string
		hash  int32 // of String.hashCode
	}{{"", 0}, {"billing", -109829509}, {"clerks", -1357819202}, {"polygenelubricants", -1 << 31}, {"grüße-😀", 347391577}} {
		want := tt.hash
		if want == -1<<31 {
			want = 0
		} else if want < 0 {
			want = -want
		}
		if got := kafka.ConsumerOffsetsPartitionFor(tt.group, 50); got != want%50 {
			t.Errorf("%s: %d, want %d", tt.group, got, want%50)
		}
	}
}

func commitRecord(version int16, group string, offset int64) *kgo.Record {
	k := kmsg.OffsetCommitKey{Version: 1, Group: group, Topic: "orders", Partition: 2}
	v := kmsg.OffsetCommitValue{Version: version, Offset: offset, LeaderEpoch: 4, Metadata: "m", CommitTimestamp: 1000 + offset, ExpireTimestamp: 5000}
	return &kgo.Record{Topic: offsetsTopic, Key: k.AppendTo(nil), Value: v.AppendTo(nil)}
}

// TestReadCommits covers every value version, tombstones and unrelated records. Exceeding the read limit is an error for the affected
// groups.
func TestReadCommits(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		if err := k.CreateTopic(offsetsTopic, 1, nil); err != nil {
			t.Fatal(err)
		}
		cl := fakekafka.Client(t, k.ListenAddrs())
		defer cl.Close()
		gm := kmsg.GroupMetadataKey{Version: 2, Group: "billing"}
		empty := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", CurrentStateTimestamp: 77}
		stable := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", CurrentStateTimestamp: 88,
			Members: []kmsg.GroupMetadataValueMember{{MemberID: "m", SessionTimeoutMillis: 90_000}}}
		isAborted := commitRecord(3, "billing", 9)
		isAborted.Value = nil
		rs := []*kgo.Record{commitRecord(0, "billing", 1), commitRecord(1, "billing", 2), commitRecord(2, "billing", 3), commitRecord(3, "billing", 4), commitRecord(4, "billing", 5),
			commitRecord(3, "other", 8), {Topic: offsetsTopic, Key: gm.AppendTo(nil), Value: []byte{0, 3}}, {Topic: offsetsTopic, Key: gm.AppendTo(nil), Value: empty.AppendTo(nil)},
			{Topic: offsetsTopic, Key: gm.AppendTo(nil), Value: stable.AppendTo(nil)}, {Topic: offsetsTopic, Value: []byte("x")}, isAborted}
		fakekafka.Produce(t, cl, rs...)
		c := open(t, k.ListenAddrs(), nil)
		var got []OffsetCommitRecord
		var entered []GroupStateRecord
		if bad := c.ReadRecentCommits(ctx(t), []string{"billing", "nobody"}, 1<<20, ConsumerOffsetsHandlers{func(cm OffsetCommitRecord) { got = append(got, cm) }, func(e GroupStateRecord) { entered = append(entered, e) }}); len(bad) > 0 {
			t.Fatal(bad)
		}
		if want := []GroupStateRecord{{"billing", 77, true, 0}, {"billing", 88, false, 90_000}}; !slices.Equal(entered, want) {
			t.Errorf("entered %+v, want %+v", entered, want)
		}
		if len(got) != 6 {
			t.Fatalf("%+v", got)
		}
		for i, cm := range got[:5] {
			want := OffsetCommitRecord{Group: "billing", Topic: "orders", Partition: 2, Offset: int64(i + 1), Time: int64(1001 + i)}
			want.ProducerID, want.LeaderEpoch = rs[i].ProducerID, -1
			if i >= 3 {
				want.LeaderEpoch = 4
			}
			if i == 1 {
				want.Expires = 5000
			}
			if cm != want {
				t.Errorf("version %d: %+v, want %+v", i, cm, want)
			}
		}
		if cm := got[5]; !cm.Tombstone || cm.Time == 0 {
			t.Errorf("tombstone %+v", cm)
		}
		bad := c.ReadRecentCommits(ctx(t), []string{"billing"}, 50, ConsumerOffsetsHandlers{func(OffsetCommitRecord) {}, func(GroupStateRecord) {}})
		var large *ByteLimitExceededError
		if !errors.As(bad["billing"], &large) || large.MaxBytes != 50 {
			t.Errorf("bound: %v", bad)
		}
	})
}

// TestBrokerConfigs checks that only the requested keys of one broker are returned.
func TestBrokerConfigs(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		c := open(t, fake(t).ListenAddrs(), nil)
		r := c.DescribeOneBrokerConfigs(ctx(t), "offsets.retention.minutes", "min.insync.replicas", "no.such.key")
		if r.Err != nil {
			t.Fatal(r.Err)
		}
		var names []string
		for _, e := range r.Entries {
			names = append(names, e.Name)
		}
		if !slices.Equal(names, []string{"min.insync.replicas", "offsets.retention.minutes"}) {
			t.Errorf("%q", names)
		}
		if ErrorCodeOf(c.wrapError("X", node{}, kafka.SecurityDisabled)) != kafka.SecurityDisabled {
			t.Error("SECURITY_DISABLED is lost")
		}
	})
}

// On Redpanda, the partition that Kafka's hash names is another group's, and finding nothing there would prove nothing.
func TestCommitsOnRedpandaAreUnknown(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.ClusterID("redpanda.1234"), kfake.SeedTopics(16, offsetsTopic))
		bad := open(t, k.ListenAddrs(), nil).ReadRecentCommits(ctx(t), []string{"billing"}, 1<<20, ConsumerOffsetsHandlers{})
		if err := bad["billing"]; err == nil || !strings.Contains(err.Error(), "Redpanda") {
			t.Errorf("%v", bad)
		}
	})
}
