package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

const identityPolicy = "replication.policy.class=" + mm2.IdentityPolicyClass + "\n"

// threeClusters has the clusters old, new and dr. The flows from old have run, and left their internal topics.
type threeClusters struct {
	*twoFlows
	dir     string
	clients map[string]*kgo.Client
}

func newThreeClusters(t *testing.T) *threeClusters {
	t.Parallel()
	e := &threeClusters{dir: t.TempDir(), clients: map[string]*kgo.Client{}}
	e.twoFlows = &twoFlows{T: t, clusters: map[string]*kfake.Cluster{}, admins: map[string]*kadm.Client{}}
	e.config, e.state = filepath.Join(e.dir, "mm2.properties"), filepath.Join(e.dir, "state.json")
	for _, alias := range []string{"old", "new", "dr"} {
		e.clusters[alias] = fakekafka.Start(t, kfake.ClusterID(alias))
		e.clients[alias] = fakekafka.Client(t, e.clusters[alias].ListenAddrs(), kgo.MetadataMinAge(10*time.Millisecond))
		e.admins[alias] = kadm.NewClient(e.clients[alias])
	}
	e.markAsRun("old", "new")
	e.markAsRun("old", "dr")
	return e
}

func (e *threeClusters) markAsRun(source, target string) {
	for _, topic := range []string{source + ".checkpoints.internal", "mm2-offset-syncs." + source + ".internal"} {
		_, err := e.admins[target].CreateTopic(e.Context(), 1, 1, map[string]*string{"cleanup.policy": new("compact")}, topic)
		e.check(err)
	}
}

func (e *threeClusters) address(alias string) string { return e.clusters[alias].ListenAddrs()[0] }

func (e *threeClusters) configure(lines string) {
	text := "clusters=old,new,dr\ntopics=(old\\\\.)?orders\nreplication.factor=1\noffset-syncs.topic.location=target\n"
	for _, alias := range []string{"old", "new", "dr"} {
		text += alias + ".bootstrap.servers=" + e.address(alias) + "\n"
	}
	e.check(os.WriteFile(e.config, []byte(text+lines), 0o600))
}

// write appends the records that the producers on origin have numbered from first up to end. It creates the topic if necessary.
func (e *threeClusters) write(alias, topic, origin string, first, end int) {
	_, _ = e.admins[alias].CreateTopic(e.Context(), 1, 1, nil, topic) // it may exist
	var records []*kgo.Record
	for i := first; i < end; i++ {
		at := twoFlowsStart.Add(time.Duration(i-5000) * time.Second)
		records = append(records, &kgo.Record{Topic: topic, Value: fmt.Append(nil, origin, i), Timestamp: at})
	}
	fakekafka.Produce(e, e.clients[alias], records...)
}

// replicate writes the records of old, with the offset syncs of its flow.
func (e *threeClusters) replicate(target, topic string, end int) {
	e.write(target, topic, "old", 0, end)
	for _, at := range []int64{0, int64(end - 1)} {
		key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: at, Downstream: at})
		e.check(err)
		fakekafka.Produce(e, e.clients[target], &kgo.Record{Topic: "mm2-offset-syncs.old.internal", Key: key, Value: value})
	}
}

// cutover returns the arguments of a subcommand, with a history of its own.
func (e *threeClusters) cutover(args ...string) []string {
	return slices.Concat([]string{"cutover"}, args, []string{"--dir", filepath.Join(e.dir, "history")})
}

func (e *threeClusters) declare(yaml string) (flag string) {
	path := filepath.Join(e.dir, "settings.yaml")
	e.check(os.WriteFile(path, []byte(yaml), 0o600))
	return "--settings=" + path
}

// storedOffset matches the record by which new->dr resumes a topic after an offset.
func storedOffset(topic string, last int) string {
	return regexp.QuoteMeta(fmt.Sprintf(`"cluster":"new","partition":0,"topic":%q}]|{"offset":%d}`, topic, last))
}

func TestANewFeedStartsAfterWhatItsTargetHas(t *testing.T) {
	for name, tc := range map[string]struct{ firstOnNew, endOnNew, firstOnDR, endOnDR, wantLast int }{
		"both are complete":    {0, 300, 0, 300, 299},
		"the target is behind": {0, 300, 0, 220, 219},
		"the target is ahead":  {0, 220, 0, 300, 219},
		"the target is older":  {100, 300, 0, 300, 199},
	} {
		t.Run(name, func(t *testing.T) {
			e := newThreeClusters(t)
			e.write("new", "orders", "old", tc.firstOnNew, tc.endOnNew)
			e.write("new", "orders", "new", 300, 450)
			e.write("dr", "orders", "old", tc.firstOnDR, tc.endOnDR)
			e.configure(identityPolicy)
			e.expect(1, "MM2D-409.*"+storedOffset("orders", tc.wantLast)+".*new->dr.enabled = true", e.cutover("check", "--flow", "new:dr", "-v")...)
		})
	}
}

func TestANewFeedPassesNoRecordThatItsTargetLacks(t *testing.T) {
	e := newThreeClusters(t)
	e.write("new", "orders", "old", 0, 300)
	e.write("dr", "orders", "old", 0, 100)
	e.write("dr", "orders", "old", 150, 300)
	e.configure(identityPolicy)
	e.expect(1, "may\\s+arrive\\s+twice.*"+storedOffset("orders", 99), e.cutover("check", "--flow", "new:dr", "-v")...)
}

func TestANewFeedLeavesTheTargetsOwnTopicsAlone(t *testing.T) {
	e := newThreeClusters(t)
	for _, topic := range []string{"orders", "audit", "connect-configs"} {
		e.write("new", topic, "old", 0, 20)
		e.write("dr", topic, "old", 0, 20)
	}
	e.configure(identityPolicy + "old->dr.topics=orders, connect.*\n")
	e.expect(1, `Let new->dr replicate orders, without.*new->dr.topics.exclude = [^\n]*connect-configs`, e.cutover("check", "--flow", "new:dr")...)
}

func TestTheEarlierFeedEndsFirst(t *testing.T) {
	e := newThreeClusters(t)
	e.write("new", "orders", "old", 0, 300)
	e.write("dr", "orders", "old", 0, 300)
	e.configure("old->dr.enabled=true\nold->dr." + identityPolicy + "old->dr.sync.group.offsets.enabled=true\n")
	check := e.cutover("check", "--flow", "new:dr", "-v")
	e.expect(1, "old->dr.topics.exclude = .*orders.*Run this command again", check...)

	e.clusters["old"].Close()
	e.expect(1, storedOffset("orders", 299)+".*new->dr.replication.policy.class.*new->dr.sync.group.offsets.enabled = true"+
		".*old->dr.enabled = false.*clusters = new, dr.*start MirrorMaker 2", check...)
}

func TestAChangeOfFeedClosesTheEarlierFlow(t *testing.T) {
	e := newThreeClusters(t)
	e.write("new", "orders", "old", 0, 300)
	e.write("dr", "orders", "old", 0, 340)
	e.write("dr", "logs", "old", 0, 10)
	flows := identityPolicy + "topics=.*\nold->new.enabled=true\nold->dr.enabled=true\n"
	e.configure(flows)
	check := e.cutover("check", "--flow", "new:dr", "-v")
	const closed = `orders, (?!__fed-by-new$|logs$).*`
	e.expect(1, `about\s+2\s+min.*Up\s+to\s+40\s+records\s+may\s+arrive\s+twice.*old->dr.topics.exclude = [^\n]*`+regexp.QuoteMeta(closed), check...)

	e.configure(flows + "old->dr.topics.exclude=" + closed + "\n")
	e.expect(0, "change of feed is not finished.*cutover check [^\n]*--flow new:dr", e.cutover("status")...)
	if _, out, _ := run(append(check, e.config)...); !strings.Contains(out, "new->dr.enabled = true") || strings.Contains(out, "__fed-by") {
		t.Errorf("the new flow must take new topics:\n%s", out)
	}
}

func TestRetiredClusterIsNotMissed(t *testing.T) {
	e := newFanOut(t, "old->dr.enabled=false\n")
	e.expect(0, "", e.cutover("run", "first", "--accept", "unknown-replication,resumed", "--yes", "--quiet-period", "40ms")...)
	e.clusters["old"].Close()
	e.expect(3, `reading cluster "old"`, e.cutover("status")...)
	e.expect(0, `"old" is recorded as retired`, e.cutover("run", "first", "--accept", "retired")...)
	e.expect(3, `reading cluster "old"`, e.cutover("status")...)

	text, err := os.ReadFile(e.config)
	e.check(err)
	e.check(os.WriteFile(e.config, append(text, "old->new.enabled=false\n"...), 0o600))
	e.expect(0, `^DONE +1 group: 1 moved; "old" is retired.*No flow is left`, e.cutover("status")...)
	e.expect(2, `^mm2doctor: "old" is retired, and no flow is left`, "diagnose", filepath.Join(e.dir, "history"))
	e.expect(2, `^mm2doctor: "old" is retired, so old->new has ended`, "diagnose", "--flow", "old:new", filepath.Join(e.dir, "history"))
}

// Two clusters are merged into new. Once one is retired, status reads all pairs, of which the first has no move.
func TestTheSecondRetirementNamesItsOwnWave(t *testing.T) {
	e := newFanOut(t, "old->dr.enabled=false\n")
	e.expect(0, "", e.cutover("run", "first", "--accept", "unknown-replication,resumed", "--yes", "--quiet-period", "40ms")...)

	other := fakekafka.Start(t, kfake.ClusterID("other"))
	e.clients["other"] = fakekafka.Client(t, other.ListenAddrs(), kgo.MetadataMinAge(10*time.Millisecond))
	e.admins["other"] = kadm.NewClient(e.clients["other"])
	e.markAsRun("other", "new")
	e.write("other", "logs", "other", 0, 0)
	e.write("new", "logs", "other", 0, 0)
	fakekafka.Commit(t, e.admins["other"], "search", fakekafka.Offset("logs", 0, 0))
	common := identityPolicy + "emit.heartbeats.enabled=false\n"
	e.configure(common + "clusters=new,other\nother->new.enabled=true\ntopics=logs\nother.bootstrap.servers=" + other.ListenAddrs()[0] + "\n")
	e.expect(0, "", e.cutover("run", "second", "--flow", "other:new", "--accept", "unknown-replication,resumed", "--yes", "--quiet-period", "40ms")...)
	e.expect(0, `"other" is recorded as retired`, e.cutover("run", "second", "--accept", "retired")...)

	e.configure(common + "clusters=dr,new,old\nnew->dr.enabled=true\nold->new.enabled=true\n")
	e.expect(0, `cutover run first [^\n]*--accept retired`, e.cutover("status", "-o", "json")...)
}

func TestANewFeedWithPrefixedNames(t *testing.T) {
	e := newThreeClusters(t)
	e.write("new", "old.orders", "old", 0, 300)
	e.write("new", "orders", "new", 300, 350)
	e.write("dr", "old.orders", "old", 0, 220)
	e.configure("old->dr.enabled=true\n")
	check := e.cutover("check", "--flow", "new:dr", "-v")
	e.expect(1, `Let new->dr replicate orders\..*new->dr.topics.exclude = [^\n]*old\\\\\.orders`, check...)

	e.clusters["old"].Close()
	e.expect(1, `Let new->dr replicate old.orders, orders\. Keep`, check...)
	e.expect(1, storedOffset("old.orders", 219)+".*new->dr: records.*new.old.orders, new.orders",
		append(check, e.declare("purpose:\n  old->dr: records\n"))...)
}

// With prefixed names, orders is created on new only shortly before the move.
func TestANewFeedSoonFindsTheTopicsThatItAwaits(t *testing.T) {
	e := newThreeClusters(t)
	e.write("old", "orders", "old", 0, 30)
	e.write("new", "old.orders", "old", 0, 30)
	e.write("dr", "old.orders", "old", 0, 30)
	check, flows := e.cutover("check", "--flow", "new:dr", "-v"), "old->new.enabled=true\nold->dr.enabled=true\n"
	e.configure(flows)
	e.expect(1, `new->dr.refresh.topics.interval.seconds = 30\s+new->dr.refresh.groups.interval.seconds = 30\n`, check...)
	e.configure(flows + "old->dr.refresh.topics.interval.seconds=10\n")
	e.expect(1, `new->dr.refresh.topics.interval.seconds = 10\s+new->dr.refresh.groups.interval.seconds = 30\n`, check...)
}

func TestAFeedThatHasBeenChangedIsCheckedLikeAnyFlow(t *testing.T) {
	e := newThreeClusters(t)
	e.write("new", "old.orders", "old", 0, 30)
	e.write("new", "orders", "new", 30, 35)
	e.write("dr", "old.orders", "old", 0, 30)
	e.write("dr", "new.orders", "new", 30, 35)
	e.markAsRun("new", "dr")
	key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders"})
	e.check(err)
	fakekafka.Produce(e, e.clients["dr"], &kgo.Record{Topic: "mm2-offset-syncs.new.internal", Key: key, Value: value})
	e.configure("old->dr.enabled=true\nnew->dr.enabled=true\nnew->dr.topics=orders\n")
	fakekafka.Commit(t, e.admins["new"], "billing", fakekafka.Offset("old.orders", 0, 10))
	_, out, errs := run(e.cutover("check", e.config, "--flow", "new:dr")...)
	if !strings.Contains(out, "READY") || strings.Contains(out, "take over the feed") {
		t.Errorf("got:\n%s%s", out, errs)
	}
}

func TestANewFeedOnConnectAndStrimzi(t *testing.T) {
	const connector = `{"name": "old-%[1]s-%[2]s", "config": {"connector.class": "org.apache.kafka.connect.mirror.Mirror%[2]sConnector",
"source.cluster.alias": "old", "target.cluster.alias": %[1]q, "topics": "orders", "topics.exclude": "%[5]s",
"source.cluster.bootstrap.servers": %[3]q, "target.cluster.bootstrap.servers": %[4]q, "replication.policy.class": %[6]q}}`
	const resource = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: to-%[1]s}
spec:
  connectCluster: %[1]s
  clusters: [{alias: old, bootstrapServers: %[3]q}, {alias: %[1]s, bootstrapServers: %[4]q}]
  mirrors:
  - sourceCluster: old
    targetCluster: %[1]s
    topicsPattern: orders
    topicsExcludePattern: %[5]s
    sourceConnector: {config: {replication.policy.class: %[6]s}}
    checkpointConnector: {config: {replication.policy.class: %[6]s}}
`
	for _, tc := range []struct {
		format, extension string
		kinds             []string
		want              string
	}{
		{connector, ".json", []string{"Source", "Checkpoint"}, `create the connector new-to-dr-source.*"offset":299.*new-to-dr-checkpoint`},
		{resource, ".yaml", []string{""}, `create the KafkaMirrorMaker2 new-to-dr.*"offset":299`},
	} {
		t.Run(tc.extension, func(t *testing.T) {
			e := newThreeClusters(t)
			e.write("new", "orders", "old", 0, 400)
			e.write("dr", "orders", "old", 0, 300)
			var files []string
			for target, excluded := range map[string]string{"new": "logs", "dr": "orders"} {
				for _, kind := range tc.kinds {
					files = append(files, filepath.Join(e.dir, target+kind+tc.extension))
					text := fmt.Appendf(nil, tc.format, target, kind, e.address("old"), e.address(target), excluded, mm2.IdentityPolicyClass)
					e.check(os.WriteFile(files[len(files)-1], text, 0o600))
				}
			}
			e.config = files[0]
			e.expect(1, tc.want, e.cutover(append([]string{"check", "--flow", "new:dr", "-v"}, files[1:]...)...)...)
		})
	}
}

// newFanOut has the group billing on old, and flows from there to new and dr.
func newFanOut(t *testing.T, more string) *threeClusters {
	e := newThreeClusters(t)
	e.write("old", "orders", "old", 0, 100)
	e.replicate("new", "orders", 100)
	e.replicate("dr", "orders", 100)
	fakekafka.Commit(t, e.admins["old"], "billing", fakekafka.Offset("orders", 0, 40))
	e.configure(identityPolicy + "emit.heartbeats.enabled=false\nold->new.enabled=true\nold->dr.enabled=true\n" + more)
	return e
}

func TestAMoveNamesWhatItTakesFromAThirdCluster(t *testing.T) {
	e := newFanOut(t, "")
	check := e.cutover("check", "--flow", "old:new")
	e.expect(1, `lose their standby "dr" \(lost-standby\).*cutover check [^\n]*--flow new:dr`, check...)
	e.expect(1, `old->dr would get no more records \(starved-flow\)`, append(check, e.declare("purpose:\n  old->dr: records\n"))...)

	e.configure(identityPolicy + "old->new.enabled=true\nold->dr.enabled=true\nnew->dr.enabled=true\n")
	if _, out, _ := run(append(check, e.config)...); strings.Contains(out, "lost-standby") || strings.Contains(out, "starved-flow") {
		t.Errorf("a flow leaves the new home, but:\n%s", out)
	}
}

func TestAFailoverGoesToAStandby(t *testing.T) {
	e := newFanOut(t, "")
	for _, name := range []string{"old:new", "old:dr"} {
		e.expect(0, "", "translate", "--flow", name, "--state-out", e.state)
	}
	e.clusters["old"].Close()
	failover := e.cutover("run", "failover", "--source-lost", "--state", e.state, "--yes", "--no-wait", "--quiet-period", "1ms")
	e.expect(2, `to "dr" \(offsets of 1 group saved.*--flow old:dr.*to "new" \(offsets.*--flow old:new`, failover...)

	declaration := e.declare("purpose:\n  old->dr: records\n")
	e.expect(4, `old->dr is for records only.*--flow old:new.*old->dr: standby`, append(failover, declaration, "--flow", "old:dr")...)
	e.expect(0, `to "new".*cutover check [^\n]*--flow new:dr.*clusters = new, dr`, append(failover, declaration)...)
	e.expectOffsets("new", "billing", "orders=40")
	e.expectOffsets("dr", "billing", "")

	// The step outlasts the lost cluster and its flows, and ends with the new flow.
	remaining := fmt.Sprintf("clusters=new,dr\nnew.bootstrap.servers=%s\ndr.bootstrap.servers=%s\n", e.address("new"), e.address("dr"))
	e.check(os.WriteFile(e.config, []byte(remaining), 0o600))
	e.expect(3, `no longer has cluster "old".*cutover check [^\n]*--flow new:dr`, e.cutover("status")...)
	e.check(os.WriteFile(e.config, []byte(remaining+"new->dr.enabled=true\n"), 0o600))
	if _, out, errs := run(e.cutover("status", e.config)...); strings.Contains(out, "cutover check") || !strings.Contains(out, "billing") {
		t.Errorf("new->dr is enabled, but:\n%s%s", out, errs)
	}
}

func TestStatusCoversAllFlowsWithoutAWave(t *testing.T) {
	e := newFanOut(t, "")
	e.expect(0, "NO WAVES +1 group: 1 on the source", e.cutover("status")...)
}

func TestWatchSavesAFlowThatReplacesAllOthers(t *testing.T) {
	e := newTwoFlows(t)
	e.expect(0, "", "translate", "--flow", "b:a", "--state-out", e.state)
	e.withoutSecondFlow()
	_, metrics := e.serve("watch", "--interval", "1s")
	e.await(metrics, `state_up\{flow="a->b"\} 1`)
	e.expectFailover("a", "b")
}

func TestWatchIsNotHealthyWhileItCannotSave(t *testing.T) {
	e := newStartedFeed(t, 0, 3000)
	config, err := os.ReadFile(e.config)
	e.check(err)
	// The file gets this flow for another source cluster, so watch must not replace it.
	e.write("old", "orders", "old", 0, 3200)
	fakekafka.Commit(t, e.admins["old"], "billing", fakekafka.Offset("orders", 0, 3150))
	e.check(os.WriteFile(e.config, fmt.Appendf(slices.Clone(config), "new.bootstrap.servers=%s\n", e.address("old")), 0o600))
	e.expect(0, "", "translate", "--state-out", e.state)
	e.check(os.WriteFile(e.config, config, 0o600))

	log, _ := e.serve("watch", "--interval", "1s")
	if verdict := e.await(log, `(HEALTHY|UNKNOWN|DEGRADED|BROKEN): .*`); !strings.HasPrefix(verdict, "UNKNOWN") {
		t.Errorf("the flow is not saved, but:\n%s", log())
	}
	t.Log(log())
}

func TestNoCommandHasAStateFileWithoutItsFlow(t *testing.T) {
	e := newFanOut(t, "")
	e.expect(0, "", "translate", "--flow", "old:new", "--state-out", e.state)
	e.clusters["old"].Close()
	_, out, _ := run("diagnose", e.config, e.state, "--flow", "old:dr")
	if !strings.Contains(out, "--source-lost") || strings.Contains(out, "--state "+e.state) {
		t.Errorf("the file has only old->new, but:\n%s", out)
	}
}

// newStartedFeed has 3,000 records of old on dr, and then those from startedAt on, which new->dr has replicated.
func newStartedFeed(t *testing.T, firstOnNew, startedAt int) *threeClusters {
	e := newThreeClusters(t)
	e.markAsRun("new", "dr")
	e.write("new", "orders", "old", firstOnNew, 3200)
	e.write("dr", "orders", "old", 0, 3000)
	e.write("dr", "orders", "old", startedAt, 3200)
	shift, commit := int64(3000-startedAt+firstOnNew), int64(3150-firstOnNew)
	for _, at := range []int64{int64(startedAt - firstOnNew), commit - 1} {
		key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: at, Downstream: at + shift})
		e.check(err)
		fakekafka.Produce(e, e.clients["dr"], &kgo.Record{Topic: "mm2-offset-syncs.new.internal", Key: key, Value: value})
	}
	key, value, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: "orders", Upstream: commit, Downstream: commit + shift})
	e.check(err)
	fakekafka.Produce(e, e.clients["dr"], &kgo.Record{Topic: "new.checkpoints.internal", Key: key, Value: value})
	fakekafka.Commit(t, e.admins["new"], "billing", fakekafka.Offset("orders", 0, commit))
	fakekafka.Commit(t, e.admins["dr"], "billing", fakekafka.Offset("orders", 0, commit+shift))
	e.configure(identityPolicy + "new->dr.enabled=true\nemit.heartbeats.enabled=false\nsync.group.offsets.enabled=true\n")
	return e
}

// Whatever dr held when new->dr began, a failover without saved offsets either works, or diagnose has warned of it.
func TestAFailoverAlongANewFeed(t *testing.T) {
	for name, tc := range map[string]struct {
		firstOnNew, startedAt int
		isRefused             bool
	}{
		"started at the right offset":       {0, 3000, false},
		"the target is older":               {2000, 3000, true},
		"replicated twice":                  {0, 0, true},
		"replicated twice, syncs compacted": {0, 100, true},
		"the target is a little older":      {100, 3000, true},
	} {
		t.Run(name, func(t *testing.T) {
			e := newStartedFeed(t, tc.firstOnNew, tc.startedAt)
			failover := e.cutover("run", "failover", "--flow", "new:dr", "--source-lost", "--dry-run", "--mm2-version", "4.1.1")
			code, screen, _ := run(append(failover, e.config)...)
			_, report, _ := run("diagnose", e.config, "-o", "json")
			if isWarned := strings.Contains(report, `"MM2D-409"`); isWarned != tc.isRefused || (code != 0) != tc.isRefused {
				t.Errorf("diagnose warns: %t; the failover exits with %d:\n%s", isWarned, code, screen)
			}
			if tc.isRefused {
				run("translate", e.config, "--state-out", e.state)
				code, screen, _ = run(append(failover, e.config, "--state", e.state)...)
				verdict, report, _ := run("diagnose", e.config, e.state, "--fail-on", "warning")
				if strings.Contains(report, "MM2D-409") || code != 0 && (verdict == 0 || tc.firstOnNew == 0) {
					t.Errorf("with a state file:\n%s\n%s", report, screen)
				}
			}
		})
	}
}

func TestStatusOffersStandbysAsAlternatives(t *testing.T) {
	e := newFanOut(t, "")
	e.clusters["old"].Close()
	e.expect(3, `1 step left.*--flow old:dr --source-lost\s+or .*"new" instead.*--flow old:new`, e.cutover("status")...)
}

func TestStatusTakesAFlowThatOnlyTheHistoryHas(t *testing.T) {
	e := newFanOut(t, "")
	e.expect(0, "", "translate", "--flow", "old:new", "--state-out", e.state)
	e.clusters["old"].Close()
	e.expect(0, "", e.cutover("run", "failover", "--flow", "old:new", "--source-lost", "--state", e.state, "--yes", "--no-wait",
		"--quiet-period", "1ms")...)
	if _, out, errs := run(e.cutover("status", e.config, "--flow", "old:dr")...); strings.Contains(out, "--source-lost") {
		t.Errorf("the group has failed over, but:\n%s%s", out, errs)
	}

	remaining := fmt.Sprintf("clusters=new,dr\nnew.bootstrap.servers=%s\ndr.bootstrap.servers=%s\n", e.address("new"), e.address("dr"))
	e.check(os.WriteFile(e.config, []byte(remaining+"new->dr.enabled=true\n"), 0o600))
	e.expect(3, `1 group: 1 moved.*no longer has cluster "old"`, e.cutover("status", "--flow", "old:new")...)
}
