package manual_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

func TestCodePageLookup(t *testing.T) {
	want, ok := manual.FindingPage("MM2D-302")
	if !ok {
		t.Fatal("no page for MM2D-302")
	}
	for _, s := range []string{"mm2d-302", "302", " 302 ", "group-active-on-target", "MM2D-302/KAFKA-19794"} {
		if got, ok := manual.FindingPage(s); !ok || got != want {
			t.Errorf("Page(%q) is not the page of MM2D-302", s)
		}
	}
	for _, s := range []string{"", "MM2D-", "MM2D-999", "-302", "302.md", "../docs.go", "no-such-slug"} {
		if _, ok := manual.FindingPage(s); ok {
			t.Errorf("Page(%q) found something", s)
		}
	}
	for _, s := range []string{"", "codes/MM2D-302", "../docs", "no-such"} {
		if _, ok := manual.Guide(s); ok {
			t.Errorf("Guide(%q) found something", s)
		}
	}
}
