package cmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// twoFlows has the clusters a and b, which replicate orders both ways from offset 10. The group on-a is at offset 40
// of each topic on a, and on-b on b.
type twoFlows struct {
	*testing.T
	config, state, journal string
	clusters               map[string]*kfake.Cluster
	admins                 map[string]*kadm.Client
}

func newTwoFlows(t *testing.T) *twoFlows {
	t.Parallel()
	dir := t.TempDir()
	e := &twoFlows{T: t, clusters: map[string]*kfake.Cluster{}, admins: map[string]*kadm.Client{}}
	e.config, e.state, e.journal = filepath.Join(dir, "mm2.properties"), filepath.Join(dir, "state.json"), filepath.Join(dir, "journal")
	const config = "clusters=a,b\na.bootstrap.servers=%s\nb.bootstrap.servers=%s\na->b.enabled=true\nb->a.enabled=true\n" +
		"sync.group.offsets.enabled=false\nemit.heartbeats.enabled=false\nreplication.factor=1\n"
	e.check(os.WriteFile(e.config, fmt.Appendf(nil, config, e.startCluster("a", "b"), e.startCluster("b", "a")), 0o600))
	return e
}

func (e *twoFlows) check(err error) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
}

func (e *twoFlows) startCluster(alias, other string) (address string) {
	remote, syncs, checkpoints := other+".orders", "mm2-offset-syncs."+other+".internal", other+".checkpoints.internal"
	k := fakekafka.Start(e, kfake.ClusterID(alias), kfake.SeedTopics(1, "orders", remote, checkpoints))
	c := fakekafka.Client(e, k.ListenAddrs(), kgo.MetadataMinAge(10*time.Millisecond))
	_, err := kadm.NewClient(c).CreateTopic(e.Context(), 1, 1, map[string]*string{"cleanup.policy": new("compact")}, syncs)
	e.check(err)
	var records []*kgo.Record
	add := func(topic string, key, value []byte) {
		records = append(records, &kgo.Record{Topic: topic, Key: key, Value: value, Timestamp: twoFlowsStart})
	}
	for i := range 100 {
		if add("orders", nil, fmt.Append(nil, alias, i)); i >= 10 {
			add(remote, nil, fmt.Append(nil, other, i))
		}
	}
	for _, upstream := range []int64{10, 99} {
		key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: upstream, Downstream: upstream - 10})
		e.check(err)
		add(syncs, key, value)
	}
	key, value, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "on-" + other, Topic: remote, Upstream: 40, Downstream: 1})
	e.check(err)
	add(checkpoints, key, value)
	fakekafka.Produce(e, c, records...)
	e.clusters[alias], e.admins[alias] = k, kadm.NewClient(c)
	offsets := kadm.Offsets{}
	offsets.AddOffset("orders", 0, 10, -1)
	_, err = e.admins[alias].DeleteRecords(e.Context(), offsets)
	e.check(err)
	e.consumeAsMember(k, "on-"+alias, remote)
	return k.ListenAddrs()[0]
}

// consumeAsMember leaves a stopped group that has had a member, which shows its home.
func (e *twoFlows) consumeAsMember(k *kfake.Cluster, group, remote string) {
	joined, markJoined := context.WithCancel(e.Context())
	defer markJoined()
	options := []kgo.Opt{
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics("orders", remote),
		kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { markJoined() }),
	}
	c := fakekafka.Client(e, k.ListenAddrs(), options...)
	defer c.Close()
	<-joined.Done()
	e.check(c.CommitRecords(e.Context(), &kgo.Record{Topic: "orders", Offset: 39}, &kgo.Record{Topic: remote, Offset: 39}))
}

var twoFlowsStart = time.Now()

func (e *twoFlows) expect(code int, pattern string, args ...string) {
	e.Helper()
	got, out, errs := run(append(args, e.config)...)
	if got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(out+errs) {
		e.Errorf("%v: exit %d, want %d and %s\n%s%s", args, got, code, pattern, out, errs)
	}
}

func (e *twoFlows) expectOffsets(cluster, group, want string) {
	e.Helper()
	offsets, _ := e.admins[cluster].FetchOffsets(e.Context(), group) // fails for a group that does not exist
	var got []string
	for _, o := range offsets.Sorted() {
		got = append(got, fmt.Sprint(o.Topic, "=", o.At))
	}
	if strings.Join(got, " ") != want {
		e.Errorf("%s on %s: %v, want %s", group, cluster, got, want)
	}
}

func (e *twoFlows) expectFailover(lost, survivor string) {
	e.Helper()
	e.expect(0, `"to": ?50\b.*"to": ?30\b`,
		"translate", "--source-lost", "--state", e.state, "--flow", lost+":"+survivor, "--group", "on-"+lost, "-o", "json")
}

// serviceLog collects the output of a command that runs in the background.
type serviceLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *serviceLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *serviceLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (e *twoFlows) serve(args ...string) (log, metrics func() string) {
	out := &serviceLog{}
	var running sync.WaitGroup
	running.Go(func() {
		root := NewRoot(&term.Streams{Out: out, Err: out, Env: os.Getenv})
		// The services have a short --timeout by default. A later flag overrides an earlier one.
		root.SetArgs(slices.Concat(args[:1], []string{"--timeout", patience}, args[1:], []string{e.config, "--state-out", e.state, "--listen", "127.0.0.1:0"}))
		fmt.Fprintln(out, root.ExecuteContext(e.Context()))
	})
	e.Cleanup(running.Wait)
	page := e.await(out.String, `http://127.0.0.1:\d+/`)
	return out.String, func() string {
		response, err := http.Get(page + "metrics")
		e.check(err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		e.check(err)
		return string(text)
	}
}

func (e *twoFlows) await(read func() string, pattern string) (match string) {
	e.Helper()
	ctx, cancel := context.WithTimeout(e.Context(), pace.Patience)
	defer cancel()
	for wanted := regexp.MustCompile(pattern); match == ""; time.Sleep(10 * time.Millisecond) {
		if match = wanted.FindString(read()); ctx.Err() != nil {
			e.Fatalf("no %s in:\n%s", pattern, read())
		}
	}
	return match
}

// expectHealthy checks the first diagnosis.
func (e *twoFlows) expectHealthy(metrics func() string) {
	e.Helper()
	e.await(metrics, `outcome="resumes"`)
	text := metrics()
	if strings.Count(text, `outcome="resumes"} 1`) != 2 || regexp.MustCompile(`severity="(warning|error)"`).MatchString(text) {
		e.Errorf("it is not healthy:\n%s", text)
	}
}

func TestTwoFlowsShareAStateFile(t *testing.T) {
	e := newTwoFlows(t)
	e.expect(0, "", "translate", "--flow", "b:a", "--state-out", e.state)
	e.expect(0, "HEALTHY a->b: 1 group: 1 exact; 2 offsets.*HEALTHY b->a: 1 group: 1 exact; 2 offsets",
		"follow", "--yes", "--once", "--state-out", e.state, "--journal", e.journal)
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
	e.expectOffsets("a", "on-b", "b.orders=30 orders=50")
	e.expect(0, "", "follow", "--dry-run", "--once", "--flow", "a:b", "--state-out", e.state)
	e.expect(0, "", "translate", "--flow", "a:b", "--group", "on-a", "--state", e.state, "--state-out", e.state)
	e.expect(2, "--flow a:b if a is lost, or --flow b:a if b is lost", "translate", "--source-lost", e.state)
	e.expectFailover("a", "b")
	e.expectFailover("b", "a")
	e.expect(0, "no obstacle.*skipped +0 ", "cutover", "run", "failover", "--dry-run", "--dir", t.TempDir(), "--source-lost", "--flow", "b:a", e.state)

	e.expect(2, "roll back one at a time", "follow", "rollback", e.journal, "--to", "start", "--yes")
	e.expect(0, "", "follow", "rollback", filepath.Join(e.journal, "b-a"), "--to", "start", "--yes", "--quiet-period", "1ms",
		"--journal", filepath.Join(t.TempDir(), "rollback.journal"))
	e.expectOffsets("a", "on-b", "")
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
}

func TestTwoFlowsOutlastALostCluster(t *testing.T) {
	pace.SkipUnlessLongRun(t)
	e := newTwoFlows(t)
	for _, admin := range e.admins {
		_, err := admin.CreatePartitions(t.Context(), 1, "orders", "a.orders", "b.orders") // in which no group has a commit
		e.check(err)
	}
	log, metrics := e.serve("follow", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(metrics, `follow_up\{flow="a->b"\} 1\n.*follow_up\{flow="b->a"\} 1`)
	e.expectHealthy(metrics)
	e.expectOffsets("b", "on-a", "a.orders=30 a.orders=0 orders=50 orders=0")
	e.clusters["a"].Close()
	e.await(log, "a is unreachable.*--flow a:b")
	e.await(log, "b->a: BROKEN")
	e.expectFailover("a", "b")
	saved, err := os.ReadFile(e.state)
	e.check(err)
	e.await(func() string { return string(saved) }, `"flow":"b->a".*"group":"on-b".*"targets":\[50\].*"targets":\[30\]`)
}

func TestTwoFlowsAreSavedBeforeTheFirstDiagnosis(t *testing.T) {
	e := newTwoFlows(t)
	for cluster, other := range map[string]string{"a": "b", "b": "a"} {
		fakekafka.Commit(t, e.admins[cluster], "on-"+other, fakekafka.Offset(other+".orders", 0, 1))
	}
	config, err := os.ReadFile(e.config)
	e.check(err)
	e.check(os.WriteFile(e.config, append(config, "a->b.sync.group.offsets.enabled=true\nb->a.sync.group.offsets.enabled=true\n"...), 0o600))
	log, metrics := e.serve("watch")
	e.expectHealthy(metrics)
	e.await(log, "HEALTHY: .*a failover must go through cutover")
	e.await(metrics, `state_up\{flow="a->b"\} 1\n.*state_up\{flow="b->a"\} 1`)
	e.expectFailover("b", "a")
	e.expectOffsets("a", "on-b", "b.orders=1")
}

// withoutSecondFlow disables b->a, and returns a function that enables it again.
func (e *twoFlows) withoutSecondFlow() (enable func()) {
	config, err := os.ReadFile(e.config)
	e.check(err)
	e.check(os.WriteFile(e.config, []byte(strings.Replace(string(config), "b->a.enabled=true", "", 1)), 0o600))
	return func() { e.check(os.WriteFile(e.config, config, 0o600)) }
}

func TestWatchSavesANewFlow(t *testing.T) {
	e := newTwoFlows(t)
	enable := e.withoutSecondFlow()
	log, metrics := e.serve("watch", "--interval", "1s")
	e.await(metrics, `state_up\{flow="a->b"\} 1`)
	enable()
	e.await(log, "the flow b->a is new")
	e.await(metrics, `state_up\{flow="b->a"\} 1`)
	e.expectFailover("b", "a")
}

func TestFollowOnlyReportsANewFlow(t *testing.T) {
	e := newTwoFlows(t)
	enable := e.withoutSecondFlow()
	log, metrics := e.serve("follow", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(metrics, `follow_up\{flow="a->b"\} 1`)
	enable()
	e.await(log, "the flow b->a is new, and no offsets are written")
	e.expectOffsets("a", "on-b", "")
}

func TestFollowWithoutGroupsTakesUpNewFilters(t *testing.T) {
	e := newTwoFlows(t)
	e.withoutSecondFlow()
	config, err := os.ReadFile(e.config)
	e.check(err)
	e.check(os.WriteFile(e.config, append(slices.Clone(config), "\na->b.groups.exclude=on-a\n"...), 0o600))
	log, _ := e.serve("follow", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(log, "NO GROUPS")
	e.check(os.WriteFile(e.config, config, 0o600))
	e.await(log, `(?s)its filters have changed, so follow starts again.*HEALTHY a->b: 1 group: 1 exact`)
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
}
