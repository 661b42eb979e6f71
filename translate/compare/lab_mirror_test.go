//go:build lab

package compare_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/translate/compare"
)

// dedicated starts a MirrorMaker 2 that stores its source offsets only on a clean shutdown.
func (l *lab) dedicated(topics string) string {
	lines := []string{"clusters = a, b", "a.bootstrap.servers = " + l.a.addr, "b.bootstrap.servers = " + l.b.addr, "a->b.enabled = true", "topics = " + topics,
		"emit.heartbeats.enabled = false", "sync.topic.acls.enabled = false", "b.offset.flush.interval.ms = 3600000", "b.offset.storage.partitions = 1",
		"b.status.storage.partitions = 1", "b.session.timeout.ms = 6000", "b.heartbeat.interval.ms = 1000", "b.scheduled.rebalance.max.delay.ms = 0"}
	for _, of := range []string{"", "checkpoints.topic.", "heartbeats.topic.", "offset-syncs.topic.", "offset.storage.", "status.storage.", "config.storage."} {
		lines = append(lines, of+"replication.factor = 1")
	}
	file := l.file("mm2.properties", lines...)
	l.start("mm2", "mm2", file)
	return file
}

func (l *lab) connect(topics string) (url string) {
	const bytes = "org.apache.kafka.connect.converters.ByteArrayConverter"
	url = fmt.Sprint("http://127.0.0.1:", l.port+4)
	lines := []string{"bootstrap.servers=" + l.b.addr, "group.id=connect", "listeners=" + url, "key.converter=" + bytes, "value.converter=" + bytes,
		"plugin.discovery=service_load", "offset.storage.partitions=1", "status.storage.partitions=1"}
	for _, store := range []string{"offset", "status", "config"} {
		lines = append(lines, store+".storage.topic=connect-"+store, store+".storage.replication.factor=1")
	}
	l.start("connect", "connect", l.file("worker.properties", lines...))
	connector := fmt.Sprintf(`{"name": "source", "config": {"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector", "topics": %q,
		"source.cluster.alias": "a", "target.cluster.alias": "b", "source.cluster.bootstrap.servers": %q, "target.cluster.bootstrap.servers": %q,
		"replication.factor": "1", "offset-syncs.topic.replication.factor": "1", "sync.topic.acls.enabled": "false"}}`, topics, l.a.addr, l.b.addr)
	l.await("the Connect worker", func() bool {
		answer, err := http.Post(url+"/connectors", "application/json", strings.NewReader(connector))
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusCreated
	})
	return url
}

// TestLabRepeats makes MirrorMaker 2 write duplicates in the two usual ways: by killing it, and by moving from dedicated mode to Connect.
func TestLabRepeats(t *testing.T) {
	l := newLab(t)
	l.create(l.a, "orders", 1, nil)
	l.create(l.a, "payments", 1, nil)
	l.produce(l.a.Client, "orders", 0, 18)
	l.produce(l.a.Client, "payments", 0, 50000)
	file := l.dedicated("orders, payments")
	l.awaitCopy("a.orders", 18)
	l.awaitCopy("a.payments", 50000)
	l.run(script, "stop", "mm2")
	l.produce(l.a.Client, "orders", 18, 20)
	l.expect(3, "same:18 waiting:2", "DEGRADED", file, "--topic", "orders", "--wait", "0")
	l.dedicated("orders, payments")
	l.awaitCopy("a.orders", 20)
	l.run(script, "kill", "mm2")
	l.dedicated("orders, payments")
	l.awaitCopy("a.orders", 22)
	l.expect(1, "doubled:2 same:20", "source offsets 18-19, target offsets 20-21", file, "--topic", "orders")

	l.run(script, "kill", "mm2")
	url := l.connect("payments")
	l.produce(l.a.Client, "payments", 50000, 60000)
	l.awaitCopy("a.payments", 110000)
	l.expect(1, "doubled:50000 same:60000", "source offsets 0-49999, target offsets 50000-99999", "--connect-url", url)
	l.expect(1, "doubled:50000 same:60000", "a->b", l.addresses("--topic", "payments")...)
}

// TestLabMirror compares topics that a running MirrorMaker 2 replicates, with transactions, compaction, retention and live traffic.
func TestLabMirror(t *testing.T) {
	l := newLab(t)
	for _, topic := range []string{"live", "transactions", "expiring"} {
		l.create(l.a, topic, 1, nil)
	}
	l.create(l.a, "compacted", 1, map[string]*string{"cleanup.policy": new("compact"), "segment.ms": new("100"), "min.cleanable.dirty.ratio": new("0")})
	l.create(l.b, "uncleaned", 1, nil)
	file := l.dedicated("live, transactions, expiring, compacted")

	l.produce(l.a.Client, "expiring", 0, 30000)
	l.awaitCopy("a.expiring", 30000)
	l.expect(0, "same:30000", "every record that the source has is on the target", file, "--topic", "expiring")
	l.expect(0, "", "other records were not compared", file, "--topic", "expiring", "--sample", "10")
	l.deleteBefore(l.b, "a.expiring", 10000)
	l.expect(0, "expired-on-target:10000 same:20000", "HEALTHY", file, "--topic", "expiring")
	l.deleteBefore(l.a, "expiring", 25000)
	l.expect(0, "expired-on-source:15000 same:5000", "HEALTHY", l.addresses("--topic", "expiring")...)

	writer := l.client(l.a.addr, kgo.TransactionalID("writer"), kgo.TransactionTimeout(10*time.Minute))
	l.must(writer.BeginTransaction())
	l.produce(writer, "transactions", 0, 10)
	l.must(writer.EndTransaction(t.Context(), kgo.TryCommit))
	l.expect(0, "same:10", "every record that the source has is on the target", file, "--topic", "transactions", "--wait", "2m")
	l.must(writer.BeginTransaction())
	l.produce(writer, "transactions", 10, 13)
	l.awaitCopy("a.transactions", 13)
	l.expect(3, "same:10", "a transaction is open", file, "--topic", "transactions", "--wait", "0")
	l.must(writer.EndTransaction(t.Context(), kgo.TryAbort))
	l.expect(1, "aborted:3 same:10", "source offsets 11-13, target offsets 10-12", file, "--topic", "transactions", "--wait", "2m")

	written := 0
	l.await("the cleaner", func() bool {
		l.produce(l.a.Client, "compacted", written, written+70)
		l.produce(l.b.Client, "uncleaned", written, written+70)
		written += 70
		l.expect(0, "", "", file, "--topic", "compacted", "--wait", "2m", "-q")
		got, _, _ := l.compare(file, "--topic", "compacted", "--topic-map", "compacted=uncleaned", "--match", "key,value")
		return got.Verdict == compare.VerdictDifferencesExplained && got.Counts[compare.CompactedOnSource] > 500
	})

	var traffic sync.WaitGroup
	defer traffic.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	traffic.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			l.a.Produce(ctx, &kgo.Record{Topic: "live", Value: fmt.Append(nil, n)}, nil)
			time.Sleep(200 * time.Microsecond)
		}
	})
	l.awaitCopy("a.live", 100)
	for range 10 {
		l.expect(0, "", "every record that the source has is on the target", file, "--topic", "live", "--wait", "2m", "-q")
	}
}

func (l *lab) deleteBefore(on broker, topic string, offset int64) {
	var at kadm.Offsets
	at.AddOffset(topic, 0, offset, -1)
	answers, err := kadm.NewClient(on.Client).DeleteRecords(l.Context(), at)
	l.must(err)
	l.must(answers.Error())
}
