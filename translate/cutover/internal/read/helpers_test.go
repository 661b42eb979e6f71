package read

import (
	"strings"
	"testing"
)

func words(text string) []string { return strings.Fields(text) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
