package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

func TestEachBlockHasOneCommand(t *testing.T) {
	p := &printer{}
	p.printSteps(0, &finding.Fix{Steps: []finding.FixStep{
		{Text: "exclude orders from a->b", Properties: finding.NamedValues{{Name: "a->b.topics.exclude", Value: "orders"}}, Warning: "Keep it."},
		{Text: "review the plan", Command: "plan"},
		{Text: "apply the plan", Command: "plan --apply"},
		{Text: "start the group's consumers"},
	}}, withPlainCommands)
	const want = `# 1. exclude orders from a->b
#    Warning: Keep it.
a->b.topics.exclude = orders

# 2. review the plan
plan

# 3. apply the plan
plan --apply
# 4. start the group's consumers
`
	if got := p.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestCommandForManyGroupsIsLeftToTheScript(t *testing.T) {
	for groups, want := range map[string]bool{"a b c d e f": false, "a b c d e f g": true} {
		step := finding.FixStep{Command: "mm2doctor translate", SetsExactOffsets: true, Effects: gate.OnGroups(gate.Set, "b", strings.Fields(groups)...)}
		if got := isShownAsScript(&finding.Fix{Steps: []finding.FixStep{step}}); got != want {
			t.Errorf("%s: %t", groups, got)
		}
	}
}

func TestLongFixIsSummarized(t *testing.T) {
	fix := &finding.Fix{Text: "Reset the groups."}
	for n := 1; n <= 200; n++ {
		fix.Steps = append(fix.Steps, finding.FixStep{Text: fmt.Sprint("reset g", n), Command: "reset", Destructive: n == 50})
	}
	fix.Steps[99].Warning = "Keep it."
	p := &printer{opts: Options{SameInputCommand: "mm2doctor diagnose s.json"}}
	var said statements
	p.sayFix(&said, fix)
	p.sayScript(&said)
	p.printOverview(&overview{statements: said})
	const want = `
         6. reset g6
         7-99. 93 more steps (some destroy data)
         100. reset g100
              Warning: Keep it.
         101-198. 98 more steps
         199. reset g199
         200. reset g200
         mm2doctor diagnose s.json -o script=fix.sh   # as a script
`
	if got := p.String(); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant the end%s", got, want)
	}
}
