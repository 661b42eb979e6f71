package session

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestReturnResourceIsFoundAndWatched(t *testing.T) {
	host.Need(t, host.Shell())
	dir := t.TempDir()
	write := func(name, text string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700)) }
	write("kubectl", "#!/bin/sh\ncd \"$(dirname \"$0\")\"\nif grep ^Error \"$3\" >&2; then exit 1; fi\ncat \"$3\"\n")
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	there := fmt.Sprintf(resourceWithSecret, startCluster(t), startCluster(t))
	back := strings.NewReplacer("to-b", "to-b-return", "Cluster: a", "Cluster: b", "Cluster: b", "Cluster: a").Replace(there)
	const notFound = `Error from server (NotFound): kafkamirrormaker2s "to-b-return" not found`
	write("to-b", there)
	write("to-b-return", notFound)
	config := Config{Options: input.Options{Files: []string{"kmm2/to-b"}}}
	without := mustOpen(t, config)

	write("to-b-return", back)
	if !without.HasConfigurationChanged(t.Context()) {
		t.Error("its creation is no change")
	}
	s := mustOpen(t, config)
	if _, isKnown := s.FindFlow(mm2.FlowID{Source: "b", Target: "a"}); !isKnown || len(s.Flows()) != 1 {
		t.Errorf("known: %v, with %d selected flows; want it known and not selected", isKnown, len(s.Flows()))
	}
	if s.CoverWholeDeployment(); len(s.Flows()) != 2 || s.HasConfigurationChanged(t.Context()) {
		t.Errorf("a diagnosis has %d flows, or sees a change", len(s.Flows()))
	}

	write("to-b-return", "Error from server (Forbidden): it is forbidden")
	if s.HasConfigurationChanged(t.Context()) || mustOpen(t, config).ReturnResources()[0].Err == nil {
		t.Error("a denied read is taken for a deletion")
	}
	write("to-b-return", notFound)
	if !s.HasConfigurationChanged(t.Context()) {
		t.Error("its deletion is no change")
	}
}
