package fetch

import (
	"context"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestLogIsIntactOnlyOnEvidence(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const unknown = -1
		version := func(id string, epoch int32) statefile.LogVersion {
			return statefile.LogVersion{TopicID: id, Epoch: epoch}
		}
		client := afterElection(t).clusters()[0].Client // epoch 0 of orders ends at 300
		lost := wire.NewLostClient("a")
		for name, c := range map[string]struct {
			seen, now statefile.LogVersion
			client    *wire.Client
			want      int64
		}{
			"same leader":       {version("x", 1), version("x", 1), lost, noLimit},
			"recreated":         {version("x", 1), version("y", 1), lost, 0},
			"no id then":        {version("", 1), version("x", 1), lost, unknown},
			"no id now":         {version("x", 1), version("", 1), lost, unknown},
			"no epochs":         {version("x", -1), version("x", -1), lost, unknown},
			"stale metadata":    {version("x", 1), version("x", 0), client, unknown},
			"election":          {version("x", 0), version("x", 1), client, 300},
			"election, unasked": {version("x", 0), version("x", 1), lost, unknown},
		} {
			seen := planner.SeenLog{TopicPartition: kafka.TopicPartition{Topic: "orders"}, LogMark: statefile.LogMark{LogVersion: c.seen, End: 500}}
			logs := map[planner.SeenLog]statefile.LogVersion{seen: c.now}
			if got, isKnown := CheckLogs(t.Context(), c.client, logs)[seen]; isKnown != (c.want != unknown) || isKnown && got != c.want {
				t.Errorf("%s: intact below %d, known: %t", name, got, isKnown)
			}
			canceled, cancel := context.WithCancel(t.Context())
			if cancel(); c.client != lost && len(CheckLogs(canceled, c.client, logs)) > 0 {
				t.Errorf("%s: a failed request counts as an answer", name)
			}
		}
	})
}
