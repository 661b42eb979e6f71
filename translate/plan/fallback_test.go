package plan

import "testing"

func TestParseFallback(t *testing.T) {
	for text, want := range map[string]Fallback{
		"":                               NoFallback,
		"leave":                          FallbackLeave,
		"timestamp:5":                    "timestamp:5",
		"timestamp:2026-01-31T08:00:00Z": "timestamp:1769846400000",
		"timestamp:0":                    FallbackEarliest,
		"timestamp:1970-01-01T00:00:00Z": FallbackEarliest,
	} {
		if got, err := ParseFallback(text); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
	for _, text := range []string{"sideways", "timestamp:", "timestamp:-1", "timestamp:1969-12-31T00:00:00Z"} {
		if got, err := ParseFallback(text); err == nil {
			t.Errorf("%q: got %q, want an error", text, got)
		}
	}
}
