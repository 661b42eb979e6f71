package estates

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// Each screen is that of an estate of the second mix, with its past and its other groups.
func TestScreenFitsTheEvidence(t *testing.T) {
	const cure = 4 // the looks after the cure follow the four after the planting
	for _, c := range []struct {
		name         string
		seed         uint64
		look         int
		input        flows.Input // "" for the file or URL
		has, hasNone string
	}{
		{"a replaced worker is named under read_committed", 710055, 1, "", `UNASSIGNED.* Fix Wait for up to`, `may have stopped`},
		{"lost converters are set before anything is deleted", 710002, 2, "", `MM2D-210.* Fix Set converters`, `destroys data`},
		{"a moved offset-syncs topic is not deleted", 710002, 2, "", `Fix Keep the offsets of running groups current`, `backfill-check, warehouse`},
		{"a lost policy is set again, and nothing is deleted", 710016, 2, "", `MM2D-209.*IdentityReplicationPolicy"`, `destroys data`},
		{"a policy that has just changed has its step", 710016, 0, flows.TwoAddresses,
			`only if the change of the connectors is complete\. Give the checkpoint connector`, `in a minute`},
		{"misnamed checkpoints are history after the cure", 710016, cure + 2, "", `exit 0$`, `MM2D-218`},
		{"a restart is no fault of a job that does not run", 710086, 0, "", `^HEALTHY`, `went backwards`},
		{"an ACL is named while offset sync is off", 710114, 1, "", `MM2D-301.*MM2D-306 \(pricing\)`, ``},
		{"a group without a cause has its command beside a warning", 710170, 3, flows.TwoAddresses, `No cause is known for sessions`, ``},
		{"a group without a cause has its command beside a question", 730096, 2, flows.TwoAddresses, `No cause is known for log-shipper`, ``},
		{"the fix of a fault comes before a question", 710129, 2, "", `Cause MM2D-318 .* Cause MM2D-206`, ``},
		{"no group is a one-off if none has had a checkpoint", 730054, 0, "", `^BROKEN .*MM2D-208`, `one-off`},
		{"a one-off group is a question after a restart of 3.6.2", 750086, 2, "", `smoke-test has no members .* one-off`, `probably lags`},
		{"an info on a row does not hide its cause", 750095, 0, "", `Cause MM2D-210 .*ByteArrayConverter`, `Another warning`},
		{"exact offsets need Read", 710065, 2, "", `1\. grant mm2doctor Read .* 2\. set the offsets`, ``},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := flows.DrawWithPast(c.seed)
			input, at := s.OwnInput(), s.PlantedAt()
			if c.input != "" {
				input = c.input
			}
			if c.look >= cure {
				at = s.CuredAt()
			}
			got := screenAt(t, s, at+s.LookDelay(c.look%cure), input, flows.Action{At: s.CuredAt(), Do: s.Cure})
			if !shows(got.text, c.has) || shows(got.text, c.hasNone) {
				t.Errorf("want %q, and no %q:\n%s", c.has, c.hasNone, got.text)
			}
		})
	}
}

func TestPrintedFixesEnd(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a job is below deleted offset syncs in a topic with transactions": 730021,
		"the target has deleted records of a group that then catches up":   730064,
		"a rewind needs Read on the topics":                                730028,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := play(flows.DrawWithPast(seed), t.TempDir(), func(view, moment) bool { return false }, true)
			if err != nil || r.healing == nil {
				t.Fatalf("nothing was followed: %v", err)
			}
			if r.healing.failure != "" {
				t.Errorf("%s:\n%s", r.healing.failure, &r.healing.log)
			}
		})
	}
}

func TestOldReleaseIsHealedInOneRound(t *testing.T) {
	s := flows.DrawWith(flows.CauseNamed("2.8.2 translates only from the newest offset sync"), 740242)
	r, err := play(s, t.TempDir(), func(view, moment) bool { return false }, true)
	if err != nil || r.healing == nil {
		t.Fatalf("nothing was followed: %v", err)
	}
	if h := r.healing; h.failure != "" || h.rounds != 1 {
		t.Errorf("%d rounds; %s:\n%s", h.rounds, h.failure, &h.log)
	}
}

func TestFixThatRestartsAnOldTaskSetsTheOffsetsOfStoppedGroups(t *testing.T) {
	for _, seed := range []uint64{720088, 760147} { // group offset sync was never enabled; the locations have always differed
		r, err := play(flows.Draw(seed), t.TempDir(), func(view, moment) bool { return false }, true)
		if err != nil || r.healing == nil {
			t.Fatalf("nothing was followed: %v", err)
		}
		if h := r.healing; h.failure != "" || h.rounds != 1 {
			t.Errorf("%d: %d rounds; %s:\n%s", seed, h.rounds, h.failure, &h.log)
		}
	}
}

func TestVerificationWaitsForAGroupWithoutOffset(t *testing.T) {
	s := flows.Draw(760040)
	if got := screenAt(t, s, s.LookAt(2), s.OwnInput()); !shows(got.text, `^BROKEN .* fraud no offset yet .* Verify mm2doctor diagnose .* --wait \d+m`) {
		t.Error(got.text)
	}
}

// The group has never had a checkpoint, so only the offset that translate has set bounds its records on the target.
func TestJournalDoesNotHideMissingRecords(t *testing.T) {
	s, dir := flows.DrawWithPast(710127), t.TempDir()
	site, err := serve(s, dir)
	if err != nil {
		t.Fatal(err)
	}
	defer site.Close()
	site.RunUntil(s.LookAt(2))
	site.With(func(e *flows.Estate) {
		e.Configure(func(settings flows.Settings) { settings["errors.tolerance"] = "none" }, flows.SourceConnector)
		e.RunUntil(e.Elapsed() + time.Minute)
	})
	args, err := site.Arguments(flows.ConnectURL)
	if err != nil {
		t.Fatal(err)
	}
	f := follower{site: site, scenario: s, dir: dir}
	if err := f.setOffsets("mm2doctor translate --group backfill-check --apply --connect-url "+args[1], nil); err != nil || len(f.journals) != 1 {
		t.Fatalf("%d journals: %v", len(f.journals), err)
	}
	if got := diagnose(site, append(args, f.journals[0])); got.exitCode != 1 || !shows(got.text, "backfill-check misses 500 records") {
		t.Errorf("exit code %d:\n%s", got.exitCode, got.text)
	}
}
