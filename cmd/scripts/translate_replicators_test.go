package scripts

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

// TestOtherReplicators runs testdata/replicators/*.txtar on two empty clusters, $A and $B, with some commands of TestScripts plus:
//
//	fill A|B TOPIC PARTITIONS SERIES FROM TO [later] [rekeyed] [last]   append the records FROM to TO-1 of a series; record n goes to
//	                                                                   partition n % PARTITIONS, or to the last one
//	expand FILE                                                        expand environment variables in a file
func TestOtherReplicators(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:       "testdata/replicators",
		Condition: scriptCondition,
		Setup: func(e *testscript.Env) error {
			p := &demo.ClusterPair{}
			for name, addrs := range map[string]*[]string{"A": &p.SourceAddrs, "B": &p.TargetAddrs} {
				c, err := fakekafka.New(kfake.ClusterID(name), kfake.SeedTopics(1, "__consumer_offsets"))
				if err != nil {
					return err
				}
				e.Defer(c.Close)
				*addrs = c.ListenAddrs()
				e.Setenv(name, c.ListenAddrs()[0])
			}
			e.Values[scriptEnvKey{}] = &scriptEnv{ctx: t.Context(), pair: &program.RunningPair{ClusterPair: p}}
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "object": object, "commit": commit, "committed": committed, "printed": printed, "fits": fits, "fill": fillSeries,
			"expand": expandFile,
		},
		RequireExplicitExec: true,
	})
}

func expandFile(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(os.Expand(ts.ReadFile(args[0]), ts.Getenv)), 0o600))
}

var seriesBegin = time.Now().Add(-time.Hour)

func fillSeries(ts *testscript.TestScript, _ bool, args []string) {
	number := func(i int) int {
		n, err := strconv.Atoi(args[i])
		ts.Check(err)
		return n
	}
	c, err := kgo.NewClient(kgo.SeedBrokers(ts.Getenv(args[0])), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	ts.Check(err)
	defer c.Close()
	ctx := context.Background()
	_, _ = kadm.NewClient(c).CreateTopic(ctx, int32(number(2)), 1, nil, args[1]) // the topic may already exist
	var rs []*kgo.Record
	for i := number(4); i < number(5); i++ {
		r := &kgo.Record{Topic: args[1], Partition: int32(i % number(2)), Key: fmt.Append(nil, args[3], i%7), Value: fmt.Append(nil, args[3], i),
			Timestamp: seriesBegin.Add(time.Duration(i) * time.Millisecond)}
		if slices.Contains(args, "later") {
			r.Timestamp = r.Timestamp.Add(time.Minute)
		}
		if slices.Contains(args, "rekeyed") {
			r.Key = nil
		}
		if slices.Contains(args, "last") {
			r.Partition = int32(number(2) - 1)
		}
		rs = append(rs, r)
	}
	ts.Check(c.ProduceSync(ctx, rs...).FirstErr())
}
