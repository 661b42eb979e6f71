package cmd

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

func TestParseBudget(t *testing.T) {
	for text, want := range map[string]fetch.ReadBudget{
		cmdline.DefaultBudget: {Bytes: 1 << 30, BytesPerPartition: 1 << 20, Time: 5 * time.Minute},
		"1GB,5m":              {Bytes: 1 << 30, Time: 5 * time.Minute},
		"300ms":               {Bytes: 1 << 30, BytesPerPartition: 1 << 20, Time: 300 * time.Millisecond},
		"5m":                  {Bytes: 5 << 20},
	} {
		if got, err := cmdline.ParseBudget(text); err != nil || got != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestParseGroupMap(t *testing.T) {
	for value, want := range map[string]string{
		"a=x":       "x",
		"a=my app":  "my app",
		"a=x,y":     "x,y",
		"a=x=y":     "x=y",
		"a=x,b=y":   "",
		"a=x, b=y":  "",
		"a=x,":      "",
		"a=x\r":     "",
		"a=x\nb=y":  "",
		"a= x":      "",
		"a=x\u00a0": "",
	} {
		if got, err := cmdline.ParseGroupMap([]string{value}); got["a"] != want || (err == nil) != (want != "") {
			t.Errorf("%q: got %q, %v; want %q", value, got, err, want)
		}
	}
}
