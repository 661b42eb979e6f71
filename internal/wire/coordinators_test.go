package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// unlisted returns a cluster that lists neither __consumer_offsets nor any group, although billing has committed offset 640.
func unlisted(t *testing.T) *kfake.Cluster {
	k := fake(t, kfake.SeedTopics(1, "orders"))
	commit(t, k, "billing", "orders", 640)
	k.ControlKey(int16(kmsg.ListGroups), func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		return r.ResponseKind(), nil, true
	})
	return k
}

func TestUnlistedGroupsAreQueried(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, guard := range []RequestGuard{ReadOnlyGuard(), AllowOffsetWritesGuard()} {
			rec := &recorder{}
			c := open(t, unlisted(t).ListenAddrs(), func(cfg *Config) { cfg.OnRequest, cfg.Guard = rec.add, guard })
			if r := c.FetchCommittedOffsets(ctx(t), []string{"billing"})["billing"]; r.Err != nil || len(r.Offsets) != 1 || r.Offsets[0].Offset != 640 {
				t.Errorf("%+v: %+v", guard, r)
			}
			if r := c.DescribeGroups(ctx(t), []GroupIDAndType{{ID: "billing"}})["billing"]; r.Err != nil || r.State != kafka.StateEmpty {
				t.Errorf("%+v: %+v", guard, r)
			}
			if sent := rec.count(int16(kmsg.FindCoordinator)) > 0; sent != guard.write {
				t.Errorf("%+v: %v", guard, rec)
			}
		}
	})
}

func TestNoOffsetsRequiresResponseFromEveryBroker(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, tt := range []struct{ oneAnswers, want kafka.ErrorCode }{
			{kafka.NotCoordinator, 0},
			{kafka.CoordinatorLoadInProgress, kafka.CoordinatorLoadInProgress},
		} {
			k, rec := unlisted(t), &recorder{}
			k.ControlKey(int16(kmsg.OffsetFetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
				k.KeepControl()
				code := kafka.NotCoordinator
				if k.CurrentNode() == 1 {
					code = tt.oneAnswers
				}
				resp := r.ResponseKind().(*kmsg.OffsetFetchResponse)
				resp.Groups = []kmsg.OffsetFetchResponseGroup{{Group: "billing", ErrorCode: int16(code)}}
				return resp, nil, true
			})
			c := withShortRetries(open(t, k.ListenAddrs(), func(cfg *Config) { cfg.OnRequest = rec.add }))
			r := c.FetchCommittedOffsets(ctx(t), []string{"billing"})["billing"]
			if ErrorCodeOf(r.Err) != tt.want || (r.Err == nil) != (tt.want == 0) || r.Offsets != nil {
				t.Errorf("one broker answers %v: %+v", tt.oneAnswers, r)
			}
			if asked := rec.count(int16(kmsg.OffsetFetch)); tt.want == 0 && asked != 3 {
				t.Errorf("%d requests to 3 brokers: a cluster without groups must cost no retries", asked)
			}
		}
	})
}
