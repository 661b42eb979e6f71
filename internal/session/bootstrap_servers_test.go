package session

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/input"
)

func TestBootstrapServersErrorExplainsQuotesAndComments(t *testing.T) {
	for list, want := range map[string]string{
		`"a:9092"`:          "the quotes are part",
		`'a:9092, b:9092'`:  "the quotes are part",
		"a:9092 # it's new": "on its own line",
	} {
		if _, err := input.ParseBootstrapServers(list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", list, err, want)
		}
	}
}
