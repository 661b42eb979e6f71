package estates

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// Each of these drawn estates shows one rule, among whatever else it has.
func TestScreensOfDrawnEstates(t *testing.T) {
	for _, c := range []struct {
		rule     string
		scenario *flows.Scenario
		delay    time.Duration
		isCured  bool
		group    string
		input    flows.Input // the estate's own, if it is empty
		exitCode int
		// has and lacks are patterns.
		has, lacks string
	}{
		{rule: "a worker that has left stops groups that have no record waiting", scenario: flows.DrawWithPast(900438),
			delay: 272 * time.Second, group: "on-call", exitCode: 3, has: `a worker has left.* WARN on-call`, lacks: "Suspect"},
		{rule: "an abandoned group does not suffer from a lag that others show", scenario: flows.DrawWithPast(900076),
			delay: 196 * time.Second, exitCode: 3, has: `OK heatmap`, lacks: `OK moderation`},
		{rule: "a running streams group that the filter leaves out has a row", scenario: flows.DrawWithPast(900246),
			delay: 35 * time.Second, exitCode: 1, has: `- order-stats offsets not synced running`},
		{rule: "converters that are right again delete no checkpoints", scenario: flows.DrawWithPast(900444),
			delay: 37 * time.Second, isCured: true, exitCode: 3, has: "Wait for the next checkpoint", lacks: "destroys data"},
		{rule: "records that errors.tolerance may have dropped are no exit code 0", scenario: flows.DrawWithPast(900121),
			delay: 4 * time.Minute, exitCode: 3, has: `may have been dropped \(MM2D-123\)`},
		{rule: "nor are those of which compaction has left no offset sync", scenario: flows.DrawWithPast(1100485),
			delay: 29 * time.Second, group: "payouts", exitCode: 3, has: `may have been dropped \(MM2D-123\).*Fix Grant mm2doctor Read`},
		{rule: "an offset that was copied by hand does not excuse offset sync", scenario: flows.Draw(800388),
			delay: 3 * time.Minute, group: "sessions", exitCode: 3, has: `sync\.group\.offsets\.enabled = true`},
		{rule: "compared records of one group do not withhold the fix of offset sync", scenario: flows.Draw(800166),
			delay: 30 * time.Second, group: "booking", exitCode: 1, has: `sync\.group\.offsets\.enabled = true`},
		{rule: "a one-off stays a question beside a rewind that harms another group", scenario: flows.DrawWithPast(900312),
			delay: 32 * time.Second, exitCode: 3, has: `\?\? backfill-check, debug-tail`},
		{rule: "no wait gives a group on transactions a checkpoint with 2.8.2", scenario: flows.Draw(800445),
			delay: 7 * time.Minute, exitCode: 3, has: `KAFKA-14666.*upgrade`, lacks: "Wait"},
		{rule: "2.8.2 does not commit for a group that has missed its last round", scenario: flows.Draw(1000169),
			delay: 3 * time.Minute, exitCode: 0, has: "MM2D-402", lacks: "MM2D-304"},
		{rule: "no task commits for a group that has yet to be found again", scenario: flows.Draw(1000186),
			delay: 3 * time.Minute, isCured: true, exitCode: 3, has: `^PENDING.* ~ rate-cache`, lacks: "MM2D-304"},
		{rule: "a topic that the filter has lost does not hide members on the target", scenario: flows.Draw(800094),
			delay: 3 * time.Minute, exitCode: 1, has: `no longer replicated \(MM2D-204\).*MM2D-302 \(pricing\)`},
		{rule: "no offset is advised for records that the target has deleted", scenario: flows.DrawWithPast(900093),
			delay: 22 * time.Second, exitCode: 1, has: `^BROKEN a->b: b has deleted unconsumed records`, lacks: "MM2D-206"},
		{rule: "a missing checkpoints topic explains every group's duplicates", scenario: flows.DrawWithPast(900052),
			delay: 28 * time.Second, exitCode: 1, has: "MM2D-201", lacks: "MM2D-408|Records in doubt"},
		{rule: "without the settings, the converters come before any other fix", scenario: flows.DrawWithPast(900139),
			delay: 221 * time.Second, input: flows.TwoAddresses, exitCode: 1, has: "ByteArrayConverter, unless", lacks: "delete the checkpoints topic"},
		{rule: "a crash does not hide that the source topic was recreated", scenario: flows.DrawWithPast(1100481),
			delay: 253 * time.Second, exitCode: 1, has: `orders was recreated`, lacks: "MM2D-404"},
		{rule: "nor does a target that has fewer offsets", scenario: flows.DrawWithPast(1100206),
			delay: 41 * time.Second, exitCode: 1, has: `was recreated, and its first records`},
		{rule: "a stopped group is to consume a recreated topic before anything is deleted", scenario: flows.DrawWithPast(1100124),
			delay: 31 * time.Second, exitCode: 1, has: `Fix Let the group consume`, lacks: "destroys data"},
		{rule: "a one-off neither leads nor crowds out the fix of a fault", scenario: flows.DrawWithPast(1100083),
			delay: 65 * time.Second, exitCode: 3, has: `Cause MM2D-308 \(sessions\)`, lacks: "^DEGRADED a->b: group debug-tail"},
		{rule: "follow is started once", scenario: flows.DrawWithPast(1100146),
			delay: 4 * time.Minute, exitCode: 1, has: `run mm2doctor follow as a service`, lacks: "run this as a service"},
		{rule: "a running share group that the filter leaves out has a row", scenario: flows.DrawWithPast(1100155),
			delay: 40 * time.Second, exitCode: 1, has: `- order-workers offsets not synced running`},
		{rule: "a quota is named although the connector's name is unknown", scenario: flows.DrawWithPast(1100049),
			delay: 200 * time.Second, input: flows.TwoAddresses, exitCode: 3, has: `Go on only if that client ID.*connector-producer-mm2-source-0`},
		{rule: "two connectors that wrote to one log are not two setups", scenario: flows.DrawWithPast(1100217),
			delay: 47 * time.Second, isCured: true, exitCode: 0, has: `^(HEALTHY|DEGRADED)`, lacks: "MM2D-117|destroys data"},
		{rule: "every reader of a topic gets the records of two connectors", scenario: flows.DrawWithPast(1100217),
			delay: 47 * time.Second, exitCode: 0, has: `MM2D-409\).* WARN [a-z, ]*payouts`, lacks: "MM2D-106"},
		{rule: "a short retention is one cause", scenario: flows.DrawWithPast(1100038),
			delay: 22 * time.Second, exitCode: 1, has: `retention.ms=604800000`, lacks: "--reset-offsets"},
		{rule: "compare is not advised without the right to read", scenario: flows.DrawWithPast(1200021),
			delay: 4 * time.Minute, group: "payouts", exitCode: 3, has: `1\. grant mm2doctor Read.* 2\. list the missing records`},
		{rule: "a rewind has its command although there is no checkpoint connector", scenario: flows.Draw(1000279),
			delay: 3 * time.Minute, exitCode: 1, has: `--group warehouse.* --allow-rewind --apply`},
		{rule: "a group that runs on both clusters comes before a one-off", scenario: flows.DrawWithPast(1200014),
			delay: 4 * time.Minute, exitCode: 3, has: `^DEGRADED a->b: [^(]*\(MM2D-30[28]\)`},
		{rule: "reservations are left to a screen that promises something", scenario: flows.DrawWithPast(1200027),
			delay: 4 * time.Minute, exitCode: 3, has: "MM2D-302", lacks: "Records in doubt"},
		{rule: "a lost checkpoint explains an idle group's duplicates", scenario: flows.DrawWithPast(4),
			delay: 9 * time.Minute, isCured: true, group: "reports", exitCode: 0, has: `MM2D-402.*--apply`, lacks: "MM2D-408"},
		{rule: "wrong converters have their fix beside another cause", scenario: flows.DrawWithPast(1100134),
			delay: 245 * time.Second, exitCode: 3, has: `"key.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"`},
		{rule: "converters that have just been mended are pending", scenario: flows.DrawWithPast(1200148),
			delay: 31 * time.Second, isCured: true, exitCode: 3, has: "^PENDING", lacks: "MM2D-210"},
		{rule: "unread markers near the end of a topic do not mark a running group", scenario: flows.DrawWithPast(1200110),
			delay: 48 * time.Second, input: flows.TwoAddresses, exitCode: 1, has: "topic orders were dropped", lacks: `MM2D-123 \(fraud`},
		{rule: "a restart of the tasks does not excuse a missing checkpoints topic", scenario: flows.DrawWithPast(1200046),
			delay: 217 * time.Second, exitCode: 1, has: "MM2D-201", lacks: "Wait"},
		{rule: "checkpoints that name no existing topic are not deleted", scenario: flows.DrawWithPast(1200049),
			delay: 20 * time.Second, exitCode: 1, has: `MM2D-209.*IdentityReplicationPolicy`, lacks: "destroys data"},
		{rule: "no wait gives a stopped group its first offset on 3.6.2", scenario: flows.DrawWithPast(1200192),
			delay: 25 * time.Second, exitCode: 3, has: `smoke-test gets no offset on b, and may need none`, lacks: "Wait"},
		{rule: "a stopped group may be below the next offset sync when it is discovered", scenario: flows.DrawWithPast(1700155),
			delay: 30 * time.Second, exitCode: 3, has: `If nobody will start backfill-check again.*"backfill-\*".*may never get an offset \(KAFKA-15905\)`,
			lacks: "^BROKEN"},
		{rule: "so it may with a release that is only inferred", scenario: flows.DrawWithPast(1700113),
			delay: 31 * time.Second, exitCode: 3, has: `If nobody will start smoke-test again.*"smoke-\*".*Before 3\.7\.1`, lacks: "^BROKEN"},
		{rule: "a group at the end of a recreated topic is not said to miss its first records", scenario: flows.Draw(1300210),
			delay: 30 * time.Second, exitCode: 1, has: `MM2D-113 \(warehouse\)`},
		{rule: "duplicates do not hide what errors.tolerance has dropped", scenario: flows.DrawWithPast(1200201),
			delay: 4 * time.Minute, group: "reports", exitCode: 1, has: "misses 500 records"},
		{rule: "the only checkpoint connector stops all groups, however many source connectors there are", scenario: flows.DrawWithPast(1600008),
			delay: 32 * time.Second, group: "payouts", exitCode: 1, has: "MM2D-208.* ERR payouts"},
		{rule: "a failed source task does not hide a deleted checkpoints topic", scenario: flows.DrawWithPast(1600003),
			delay: 41 * time.Second, exitCode: 1, has: "MM2D-119.*creates the topic again.*MM2D-201"},
		{rule: "a recreated target topic explains why its old checkpoints are not committed", scenario: flows.DrawWithPast(1600045),
			delay: 140 * time.Second, exitCode: 1, has: "MM2D-406", lacks: "MM2D-304"},
		{rule: "too few in-sync replicas do not hide dropped records", scenario: flows.DrawWithPast(1600075),
			delay: 130 * time.Second, exitCode: 1, has: "MM2D-119.*MM2D-123"},
		{rule: "exit code 3 has its question beside a warning of duplicates", scenario: flows.DrawWithPast(1600030),
			delay: 285 * time.Second, input: flows.TwoAddresses, exitCode: 3, has: "MM2D-402.*is still renewed.*--connect-url"},
		{rule: "the worker is asked before the log while the group filter is unknown", scenario: flows.DrawWithPast(1600027),
			delay: 248 * time.Second, input: flows.TwoAddresses, exitCode: 3, has: "leaves the group out.*--connect-url", lacks: `mm2\.log`},
		{rule: "a checkpoint may be committed again after its offset was deleted", scenario: flows.DrawWithPast(1600012),
			delay: 26 * time.Second, isCured: true, input: flows.TwoAddresses, exitCode: 3, has: "^PENDING"},
		{rule: "no wait brings back the records of a recreated target topic", scenario: flows.DrawWithPast(1600108),
			delay: 46 * time.Second, group: "smoke-test", exitCode: 1, has: "Fix Let the group consume on a", lacks: "Once the records"},
		{rule: "connectors that disagree have no mm2.properties", scenario: flows.DrawWithPast(1600081),
			delay: 32 * time.Second, input: flows.TwoAddresses, exitCode: 1, has: "target on the checkpoint connector", lacks: `mm2\.properties`},
		{rule: "an offset-syncs topic that nobody reads still shows a topic that the filter has lost", scenario: flows.Draw(1500008),
			delay: 30 * time.Second, exitCode: 1, has: "MM2D-102.*payments was replicated before|payments was replicated before.*MM2D-102"},
		{rule: "and a recreated source topic", scenario: flows.Draw(1500032),
			delay: 30 * time.Second, exitCode: 1, has: "MM2D-102.*MM2D-113|MM2D-113.*MM2D-102"},
		{rule: "a known release is not asked for", scenario: flows.Draw(1500073),
			delay: 30 * time.Second, exitCode: 1, has: "KAFKA-14666", lacks: "--mm2-version|KAFKA-15905"},
		{rule: "a screen that asks for Read promises nothing, and needs no reservations", scenario: flows.DrawWithPast(1600068),
			delay: 223 * time.Second, exitCode: 3, has: "Fix Grant mm2doctor Read", lacks: "Not checked|Records in doubt"},
		{rule: "a long list of groups is printed once", scenario: flows.DrawWithPast(1600014),
			delay: 35 * time.Second, exitCode: 1, has: "`groups` .running configuration. has no pattern.*booking, billing", lacks: "booking,billing"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			s := c.scenario
			site, err := serve(s, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			defer site.Close()
			from := s.PlantedAt()
			if c.isCured {
				from = s.CuredAt()
				site.With(func(e *flows.Estate) { e.At(from, s.Cure) })
			}
			site.RunUntil(from + c.delay)
			args, err := site.Arguments(cmp.Or(c.input, s.OwnInput()))
			if err != nil {
				t.Fatal(err)
			}
			if c.group != "" {
				args = append(args, "--group", c.group)
			}
			got := diagnose(site, args)
			if got.exitCode != c.exitCode || !shows(got.text, c.has) || c.lacks != "" && shows(got.text, c.lacks) {
				t.Errorf("want exit code %d, %q and no %q:\n%s", c.exitCode, c.has, c.lacks, got.text)
			}
		})
	}
}

func TestFollowingTheFixesOfDrawnEstates(t *testing.T) {
	const healed = ".*still harmed: nobody"
	for _, c := range []struct {
		rule       string
		scenario   *flows.Scenario
		has, lacks string
	}{
		{"a one-off is asked about without the release", flows.DrawWithPast(900001), "may need none" + healed, "MM2_VERSION"},
		{"follow is not advised for an offset that it holds", flows.DrawWithPast(1100050), "It has the offset of the state file" + healed, "MM2D-408"},
		{"a rewind after a crash explains a lagging group's duplicates", flows.DrawWithPast(1600117), "MM2D-106" + healed, "mm2doctor follow"},
		{"a state file does not turn the records of a recreated topic into skips", flows.DrawWithPast(1600077), `MM2D-113.*state\.json`, "MM2D-404"},
		{"a question keeps the state file", flows.DrawWithPast(1600074), `state\.json --mm2-version`, `properties --mm2-version`},
		{"no offset makes up for the records of a recreated topic", flows.DrawWithPast(1700103), "Let the group consume" + healed, "--group smoke-test"},
		{"an empty topic that a checkpoint task has created is no sign of a loop", flows.Draw(1500008), "MM2D-204" + healed, "MM2D-407"},
		{"a new checkpoint connector on 3.6.2 comes with the offsets of stopped groups", flows.Draw(1500194), "MM2D-208" + healed, "MM2D-206"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			begin, _ := healingStart(c.scenario, c.scenario.Outcome())
			h, err := heal(c.scenario, begin, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			if screens := h.log.String(); !shows(screens, c.has) || shows(screens, c.lacks) {
				t.Errorf("want %q, and no %q:\n%s", c.has, c.lacks, screens)
			}
		})
	}
}

// Its gaps fit the markers, but the group will not pass them for minutes.
func TestLaggingGroupIsNotExcusedFromRecordsThatMayBeDropped(t *testing.T) {
	lagging := flows.App{Group: "warehouse", Kind: flows.Running, Topics: []string{"payments"}, Lag: 8 * time.Minute}
	s := flows.DrawWith(nil, 1)
	s.Release, s.Apps, s.HidesRecords = "3.9.1", []flows.App{lagging}, true
	s.Plantings = []flows.Planting{{Cause: flows.CauseNamed("records are dropped among transactions"), At: s.WarmUp, App: lagging}}
	if got := screenAt(t, s, s.PlantedAt()+time.Minute, s.OwnInput()); got.exitCode == 0 || !shows(got.text, "MM2D-123") {
		t.Errorf("want MM2D-123, and no exit code 0:\n%s", got.text)
	}
}

// The flow's earlier offset-syncs topic has the name that a flow in the opposite direction would use.
func TestDroppedTopicIsNotTakenForReplicatedBack(t *testing.T) {
	s := flows.Draw(800407)
	moveOffsetSyncs := flows.Action{At: s.PlantedAt() + time.Minute, Do: func(o flows.Operator) {
		o.Configure(func(settings flows.Settings) { settings["offset-syncs.topic.location"] = "target" }, flows.CheckpointConnector)
	}}
	got := screenAt(t, s, s.PlantedAt()+8*time.Minute, s.OwnInput(), moveOffsetSyncs)
	if !strings.HasPrefix(got.text, "BROKEN") || !shows(got.text, "orders was replicated before") {
		t.Errorf("want an error about orders:\n%s", got.text)
	}
}

// Only the groups that follow has not reached yet have a finding. Those whose checkpoints skip records have none.
func TestSyncIsNotTurnedOnBesideAGroupThatFollowHolds(t *testing.T) {
	s := flows.DrawWithPast(1200193)
	begin, _ := healingStart(s, s.Outcome())
	h, err := heal(s, begin, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if screens := h.log.String(); h.newSkips > 0 || shows(screens, `"sync.group.offsets.enabled": "true"`) {
		t.Errorf("%d new skips:\n%s", h.newSkips, screens)
	}
}

// The group passes the first offset sync of the new topic only after its lag, and an offset that is set once is outdated long before.
func TestGroupThatLagsBehindMovedOffsetSyncsIsFollowed(t *testing.T) {
	lagging := flows.App{Group: "warehouse", Kind: flows.Running, Topics: []string{"orders"}, Lag: 15 * time.Minute}
	s := flows.DrawWith(nil, 1)
	s.Release, s.Apps = "3.9.1", []flows.App{lagging}
	s.Plantings = []flows.Planting{{Cause: flows.CauseNamed("the offset-syncs topic has moved"), At: s.WarmUp, App: lagging}}
	dir := t.TempDir()
	site, err := serve(s, dir)
	if err != nil {
		t.Fatal(err)
	}
	defer site.Close()
	site.RunUntil(s.PlantedAt() + 7*time.Minute)
	args, err := site.Arguments(s.OwnInput())
	if err != nil {
		t.Fatal(err)
	}
	first := diagnose(site, args)
	if !shows(first.text, `MM2D-107.*mm2doctor follow \S+ --state-out state\.json --yes`) || shows(first.text, `stop the consumers|offsets\.enabled`) {
		t.Fatalf("want follow beside group offset sync, and no stop:\n%s", first.text)
	}
	h := &healer{follower: follower{site: site, scenario: s, dir: dir}, healing: &healing{}, changed: map[gate.Effect]bool{}}
	verify, err := h.followScreen(first)
	if err != nil {
		t.Fatal(err)
	}
	site.RunUntil(s.PlantedAt() + 12*time.Minute)
	if err := h.setOffsets(h.service, nil); err != nil {
		t.Fatal(err)
	}
	if later := diagnose(site, verify); later.exitCode != 0 || !strings.HasPrefix(later.text, "HEALTHY") {
		t.Errorf("want HEALTHY five minutes later:\n%s", later.text)
	}
}
