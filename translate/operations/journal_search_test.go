package operations

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestSearchTakesTheNewestJournalsOfTheClusters(t *testing.T) {
	t.Chdir(t.TempDir())
	s := flows.NewSmall(t, mm2.V(3, 9, 1))
	s.Clusters[0].ID, s.Clusters[1].ID = snapshot.KnownFact("A"), snapshot.KnownFact("B")
	write := func(name, from, to string, second int) {
		begun := time.Unix(int64(second), 0).UTC().Format(time.RFC3339)
		const head = `{"kind":"header","time":%q,"header":{"plan":{"from":{"clusterId":%q},"to":{"clusterId":%q},"options":`
		if err := os.WriteFile(name, fmt.Appendf(nil, head, begun, from, to), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for age := range maxFoundJournals + 9 { // the newest file has the oldest header
		write(fmt.Sprint(age, ".journal"), "A", "B", 1000-age)
	}
	write("back.journal", "B", "A", 2000)
	write("other.journal", "A", "C", 2000)
	write("unnamed.txt", "A", "B", 2000)
	expect := func(files int, firstLeftOut string) {
		t.Helper()
		got := searchJournals(".", isOfAny(flow.NewModel(s.Snapshot).Flows))
		if len(got.files) != files || got.files[0].path != "0.journal" {
			t.Errorf("%d journals, the first is %s", len(got.files), got.files[0].path)
		}
		if len(got.unusable) != 1 || got.unusable[0].Path != firstLeftOut || !errors.Is(got.unusable[0].Err, errBeyondLimit) {
			t.Errorf("unusable: %v", got.unusable)
		}
	}
	expect(500, "500.journal")
	if err := os.Truncate("2.journal", maxFoundBytes); err != nil {
		t.Fatal(err)
	}
	expect(2, "2.journal")
}
