package estates

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// access is what mm2doctor may read in an estate.
type access struct{ hidesWorkerTopics, hidesRecords bool }

var allAccess = []access{{}, {hidesWorkerTopics: true}, {hidesRecords: true}, {true, true}}

func accessTo(s *flows.Scenario) access { return access{s.HidesWorkerTopics, s.HidesRecords} }

func (a access) String() string {
	return [...]string{"nothing", "the worker's topics", "the applications' topics", "both"}[slices.Index(allAccess, a)]
}

type accessAndInput struct {
	access access
	input  inputKind
}

// hideUnseen is for an estate whose records cannot be read. A screen need not show the harm that only they would, but it may.
func (t *truth) hideUnseen() {
	t.unseen = flows.Victims{}
	for group, fate := range t.fates {
		unseen := fate.Harm & fate.Unseen
		if unseen == 0 {
			continue
		}
		t.unseen[group], fate.Harm = unseen, fate.Harm&^unseen
		t.fates[group] = fate
		t.unavoidable[group] |= unseen
		for _, c := range t.causes {
			if c.victims[group]&unseen != 0 {
				c.victims[group] &^= unseen
			}
			maps.DeleteFunc(c.victims, func(_ string, harm flows.Harm) bool { return harm == 0 })
		}
	}
}

// writeByAccess writes nothing if everything can be read in all estates.
func (s *score) writeByAccess(w io.Writer) {
	if len(s.byAccess) <= len(inputKinds) && s.byAccess[accessAndInput{input: ownInput}] != nil {
		return
	}
	fmt.Fprint(w, "\nunreadable\tinput"+columns)
	for _, a := range allAccess {
		for _, kind := range inputKinds {
			fmt.Fprintf(w, "%s\t%s\t%s\n", a, kind, entry(s.byAccess, accessAndInput{a, kind}))
		}
	}
	fmt.Fprintf(w, "\nIn %d estates, only unreadable records would show a harm. ", s.withUnseenHarm)
	fmt.Fprintf(w, "Of those, %d have exit code 0 beside it, which is not counted as false: %v\n", len(s.passedUnseen), s.passedUnseen)
}

func TestHarmThatOnlyUnreadableRecordsShowIsNoFalseExitCode0(t *testing.T) {
	const dropped = "records are dropped among transactions"
	for unseen, want := range map[flows.Harm]grade{0: falseExit0, flows.Skips: falseExit0, flows.Misses: unscored} {
		truth := truthOf(dropped, flows.Misses, time.Minute, true)
		truth.causes[0].harmsLater, truth.unavoidable = flows.Victims{"billing": flows.Misses}, flows.Victims{}
		truth.fates["billing"] = flows.Fate{Harm: flows.Misses, Unseen: unseen}
		truth.hideUnseen()
		if got := truth.grade(screenOf(0, "HEALTHY", nil)); got.grade != want {
			t.Errorf("with %q unseen: %s (%s), want %s", unseen, got.grade, got.why, want)
		}
	}
}

// The denial is to mm2doctor's own login, and says nothing about MirrorMaker 2.
func TestUnreadableRecordsAreNoFault(t *testing.T) {
	s := flows.DrawWith(nil, 1)
	s.Release, s.HidesRecords = "3.9.1", true
	s.Apps = []flows.App{{Group: "booking", Kind: flows.Running, Topics: []string{"orders"}}}
	site, err := serve(s, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer site.Close()
	args, err := site.Arguments(s.OwnInput())
	if err != nil {
		t.Fatal(err)
	}
	if got := diagnose(site, args); got.exitCode != 0 || len(got.alarms()) > 0 {
		t.Errorf("want exit code 0 without a warning:\n%s", got.text)
	}
	if got := diagnose(site, append(args, "--records", "-v")); !shows(got.text, "TOPIC_AUTHORIZATION_FAILED") {
		t.Errorf("want the denial:\n%s", got.text)
	}
}
