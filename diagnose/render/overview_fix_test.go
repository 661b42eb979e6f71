package render

import (
	"reflect"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestJoinSettings(t *testing.T) {
	set := func(file string, keys ...string) finding.FixStep {
		step := finding.FixStep{Text: "set in " + file, File: file}
		for _, key := range keys {
			step.Properties = append(step.Properties, finding.NamedValues{{Name: key, Value: "1"}}...)
		}
		return step
	}
	restart := finding.FixStep{Text: "restart"}
	got := joinSettings([]finding.FixStep{set("f", "a", "b"), set("f", "c"), set("f", "d"), restart, set("f", "e")})
	if want := []finding.FixStep{set("f", "a", "b", "c", "d"), restart, set("f", "e")}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	twoFiles := []finding.FixStep{set("f", "a"), set("g", "b"), set("f", "c")}
	if got := joinSettings(twoFiles); !reflect.DeepEqual(got, twoFiles) {
		t.Errorf("settings of two files were joined: %+v", got)
	}
}
