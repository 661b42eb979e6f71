package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestCheckUpgrade(t *testing.T) {
	text := head + "topics.blacklist = x\neast.producer.max.in.flight.requests.per.connection = 10\neast->west.topic = x\n"
	files := []loader.File{{Name: "f", Bytes: []byte(text)}}
	u, err := CheckUpgrade(files, Options{Version: mm2.V(3, 6, 2)}, mm2.V(4, 1, 1))
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(summarize(u.NewFindings), "; "); got != "6 warning removed-key; 7 error malformed-value" {
		t.Errorf("breaks: %s", got)
	}
	if want := `east->west: topics.exclude = mm2.*\.internal, .*\.replica, __.* by default, was x`; !slices.Contains(u.ChangedSettings, want) {
		t.Errorf("in force: %q", u.ChangedSettings)
	}
	has := func(list []KnownBug, id string) bool {
		return slices.ContainsFunc(list, func(k KnownBug) bool { return k.ID == id })
	}
	if !has(u.FixedBugs, "KAFKA-15905") || has(u.NewBugs, "KAFKA-15905") || !has(u.NewBugs, "KAFKA-17529") {
		t.Errorf("gone %v, new %v", u.FixedBugs, u.NewBugs)
	}
	if has(u.FixedBugs, "KAFKA-16371") || has(u.NewBugs, "KIP-932") {
		t.Errorf("an upgrade of MirrorMaker 2 changes what brokers do: gone %v, new %v", u.FixedBugs, u.NewBugs)
	}
	if _, err := CheckUpgrade(files, Options{}, mm2.V(4, 1, 1)); err == nil {
		t.Error("a version to start from is needed")
	}
}
