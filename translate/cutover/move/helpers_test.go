package move

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/problem"
)

func words(text string) []string { return strings.Fields(text) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func isRefusal(err error) bool { return problem.KindOf(err) == problem.WriteRefused }
