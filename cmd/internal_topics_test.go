package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/meter"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// paddedTopicBytes is the size of each internal topic, beside which all other responses are negligible.
const paddedTopicBytes = 2 << 20

type meteredCluster struct {
	meter.Meter
	t            *testing.T
	broker       *kfake.Cluster
	client       *kgo.Client
	paddedTopics int
}

func (c *meteredCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// startMeteredCluster has ten records in the first topic, of which billing has consumed some.
func startMeteredCluster(t *testing.T, alias string, consumed int64, topics ...string) *meteredCluster {
	c := &meteredCluster{t: t}
	c.broker = fakekafka.Start(t, kfake.ClusterID(alias), kfake.ListenFn(c.Listen), kfake.SeedTopics(1, topics...))
	options := []kgo.Opt{
		kgo.DisableIdempotentWrite(),
		kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	}
	c.client = fakekafka.Client(t, c.broker.ListenAddrs(), options...)
	for i := range int64(10) {
		r := &kgo.Record{Topic: topics[0], Value: fmt.Append(nil, i), Timestamp: time.Unix(4e9+i, 0)}
		fakekafka.Produce(t, c.client, r)
	}
	fakekafka.Commit(t, kadm.NewClient(c.client), "billing", fakekafka.Offset(topics[0], 0, consumed))
	return c
}

func (c *meteredCluster) addPaddedTopic(topic string, key, value []byte) {
	const records = 32
	c.check(c.broker.CreateTopic(topic, 1, nil))
	c.paddedTopics++
	padding := []kgo.RecordHeader{{Value: make([]byte, paddedTopicBytes/records)}}
	for range records {
		fakekafka.Produce(c.t, c.client, &kgo.Record{Topic: topic, Key: key, Value: value, Headers: padding})
	}
}

func startPaddedPair(t *testing.T) (a, b *meteredCluster, properties string) {
	a, b = startMeteredCluster(t, "a", 5, "orders"), startMeteredCluster(t, "b", 1, "a.orders", "orders")
	key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders"})
	a.check(err)
	a.addPaddedTopic("mm2-offset-syncs.b.internal", key, value)
	key, value, err = formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: "a.orders", Upstream: 5, Downstream: 1})
	b.check(err)
	b.addPaddedTopic("a.checkpoints.internal", key, value)
	key = []byte(`["MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}]`)
	b.addPaddedTopic("mm2-offsets.a.internal", key, []byte(`{"offset":9}`))
	key = (&kmsg.OffsetCommitKey{Version: 1, Group: "billing", Topic: "a.orders"}).AppendTo(nil)
	b.addPaddedTopic("__consumer_offsets", key, (&kmsg.OffsetCommitValue{Version: 3, Offset: 1}).AppendTo(nil))
	key, value, err = formatters.EncodeHeartbeat(mm2.Heartbeat{Source: "a", Target: "b", Timestamp: time.Now().UnixMilli()})
	b.check(err)
	b.addPaddedTopic("heartbeats", key, value)

	properties = filepath.Join(t.TempDir(), "mm2.properties")
	text := fmt.Appendf(nil, "clusters=a,b\na->b.enabled=true\ntopics=orders\nsync.group.offsets.enabled=true\n"+
		"emit.heartbeats.interval.seconds=600\n"+ // no further heartbeat is written, however long the test takes
		"a.bootstrap.servers=%s\nb.bootstrap.servers=%s\n", a.broker.ListenAddrs()[0], b.broker.ListenAddrs()[0])
	a.check(os.WriteFile(properties, text, 0o600))
	a.Take()
	b.Take()
	return a, b, properties
}

func TestCommandsReadInternalTopicsOnce(t *testing.T) {
	memoryLimit := debug.SetMemoryLimit(-1)
	t.Parallel()
	for _, command := range []string{
		"diagnose FILE --records",
		"translate FILE",
		"compare FILE",
		"cutover check FILE --group billing --dir DIR",
		"cutover run w FILE --group billing --dir DIR --yes --no-wait --quiet-period 40ms",
		"follow FILE --once --dry-run",
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			a, b, properties := startPaddedPair(t)
			paths := strings.NewReplacer("FILE", shell.Quote(properties), "DIR", shell.Quote(t.TempDir()))
			if exitCode, out, errs := run(screens.Words(paths.Replace(command + " --mm2-version 3.9.1"))...); exitCode != 0 {
				t.Errorf("exit code %d\n%s%s", exitCode, out, errs)
			}
			expectOnePass(t, a, b)
			if limit := debug.SetMemoryLimit(-1); limit != memoryLimit {
				t.Errorf("a command has limited the memory of all tests to %d bytes; see pace.Configure", limit)
			}
		})
	}
}

func TestWatchAndItsStateFileShareOnePass(t *testing.T) {
	t.Parallel()
	a, b, properties := startPaddedPair(t)
	state := filepath.Join(t.TempDir(), "state.json")
	ctx, stop := context.WithTimeout(t.Context(), pace.Patience)
	defer stop()
	log := &watchLog{stop: stop}
	root := NewRoot(&term.Streams{In: strings.NewReader(""), Out: log, Err: io.Discard, Env: func(string) string { return "" }})
	root.SetArgs([]string{"watch", properties, "--mm2-version", "3.9.1", "--state-out", state, "--listen", "127.0.0.1:0"})
	a.check(root.ExecuteContext(ctx))
	if !log.hasFinishedBoth() {
		t.Fatal(log.text)
	}
	expectOnePass(t, a, b)
}

// watchLog stops watch after its first diagnosis and its first state file.
type watchLog struct {
	text string
	stop func()
}

func (l *watchLog) hasFinishedBoth() bool {
	return regexp.MustCompile("HEALTHY|DEGRADED|BROKEN|UNKNOWN").MatchString(l.text) && strings.Contains(l.text, "is kept up to date")
}

func (l *watchLog) Write(line []byte) (int, error) {
	if l.text += string(line); l.hasFinishedBoth() {
		l.stop()
	}
	return len(line), nil
}

func expectOnePass(t *testing.T, clusters ...*meteredCluster) {
	t.Helper()
	for _, c := range clusters {
		if passes := float64(c.Take()) / paddedTopicBytes; passes > float64(c.paddedTopics)+0.2 {
			t.Errorf("%.2f passes over %d topics", passes, c.paddedTopics)
		}
	}
}
