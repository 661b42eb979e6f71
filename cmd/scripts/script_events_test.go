package scripts

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

func printedEvents(ts *testscript.TestScript) (all []map[string]any) {
	decoder := json.NewDecoder(strings.NewReader(ts.ReadFile("stdout")))
	decoder.UseNumber()
	for decoder.More() {
		var e map[string]any
		ts.Check(decoder.Decode(&e))
		all = append(all, e)
	}
	return all
}

// events checks the kinds of all JSON events on standard output. A repeated kind is named once.
func events(ts *testscript.TestScript, _ bool, want []string) {
	var kinds []string
	for _, e := range printedEvents(ts) {
		kinds = append(kinds, fmt.Sprint(e["event"]))
	}
	if kinds = slices.Compact(kinds); !slices.Equal(kinds, want) {
		ts.Fatalf("the events are %v, want %v", kinds, want)
	}
}

// event checks values in the first JSON event of a kind: event KIND PATH=VALUE...
func event(ts *testscript.TestScript, _ bool, args []string) {
	all := printedEvents(ts)
	i := slices.IndexFunc(all, func(e map[string]any) bool { return e["event"] == args[0] })
	if i < 0 {
		ts.Fatalf("there is no event %s", args[0])
	}
	checkValues(ts, all[i], args[1:])
}
