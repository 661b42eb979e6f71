package settingsfile

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestRepeatedKeysAreMerged(t *testing.T) {
	s, err := Parse("s.yaml", []byte(`ignore: [{rules: [MM2D-113], reason: first}]
homes: {billing: a, nightly: a}
ignore: [{rules: [MM2D-123], reason: second}]
homes: {billing: b}
`))
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(len(s.Ignore), s.Homes.Of("billing"), s.Homes.Of("nightly"), s.Warnings); got != "2 [b] [a] []" {
		t.Errorf("got %s", got)
	}
}

func TestMistakeUnderRepeatedKeyIsOnlyNoted(t *testing.T) {
	s, err := Parse("s.yaml", []byte("ignore: [{rules: [MM2D-113]}]\nignore: [{rules: [MM2D-123], reason: x}]\n"))
	if err != nil || len(s.Ignore) != 1 || len(s.Warnings) != 1 || !strings.HasPrefix(s.Warnings[0], "s.yaml:1: this ignore has no effect") {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestTimeInTheFutureIsRefused(t *testing.T) {
	now := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for before, isRefused := range map[string]bool{"2026-01-01T00:00:00Z": false, "2027-01-05T12:00:00Z": false, "2027-01-05T12:00:01Z": true} {
		s, err := Parse("s.yaml", []byte("ignore: [{rules: [MM2D-123], reason: x, before: "+before+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		if err = s.RefuseFutureTimes(now); (err != nil) != isRefused {
			t.Errorf("%s: %v", before, err)
		}
	}
}

func TestRepeatedTimeIsRefused(t *testing.T) {
	_, err := Parse("s.yaml", []byte("ignore: [{rules: [MM2D-123], reason: x, before: 2026-01-01T00:00:00Z, before: 2026-02-01T00:00:00Z}]"))
	if err == nil || !strings.Contains(err.Error(), `"before" is set twice`) {
		t.Errorf("got %v", err)
	}
}

func TestHugeValueIsNotEchoedWhole(t *testing.T) {
	_, err := Parse("s.yaml", []byte("purpose: "+strings.Repeat("é", 200_000)))
	if err == nil || len(err.Error()) > 1000 || !strings.Contains(err.Error(), `é" is not a purpose`) {
		t.Errorf("got %.1000v", err)
	}
}
