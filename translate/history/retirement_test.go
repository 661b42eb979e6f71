package history

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestRetirementFileIsRead(t *testing.T) {
	const format1 = `{"schemaVersion":1,"cluster":"old","operator":"ops@host","time":"2027-01-10T05:18:00Z"}`
	for text, wantErr := range map[string]string{
		format1:                     "",
		"\ufeff" + format1 + "\r\n": "",
		strings.Replace(format1, ":1,", ":2,", 1): "needs a newer mm2doctor",
		"":   "not the record of a retired cluster",
		"{}": "not the record of a retired cluster",
	} {
		s := Store{Dir: t.TempDir()}
		if err := os.WriteFile(filepath.Join(s.Dir, "old.retired.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := s.Retirements()
		want := Retirement{1, "old", "ops@host", time.Date(2027, 1, 10, 5, 18, 0, 0, time.UTC)}
		if wantErr == "" && (err != nil || len(got) != 1 || got[0] != want) || wantErr != "" && (err == nil || !strings.Contains(err.Error(), wantErr)) {
			t.Errorf("%q: got %+v, %v", text, got, err)
		}
	}
}

func TestAliasOfARetiredClusterIsNoPath(t *testing.T) {
	s := Store{Dir: t.TempDir()}
	if err := s.Retire(Retirement{Cluster: "../eu/1"}); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Retirements(); err != nil || len(got) != 1 || got[0].Cluster != "../eu/1" {
		t.Errorf("got %+v, %v", got, err)
	}
}
