package shell

import (
	"cmp"
	"fmt"
	"strings"
)

// scriptWriter turns statements into lines, and collects what those refer to.
type scriptWriter struct {
	functions  []string
	nameOf     map[string]string // of the function, by its body
	nameCount  map[string]int
	files      map[string]string
	filePrefix string // names the step, so that nobody commits the diff of an undo by mistake
	readers    []fileReader
	needs      prerequisites
}

// fileReader holds the result of File.Print, and the command that replaces it in a script.
type fileReader struct{ print, read string }

func newScriptWriter() *scriptWriter {
	return &scriptWriter{
		nameOf:    map[string]string{},
		nameCount: map[string]int{},
		files:     map[string]string{},
		needs:     prerequisites{},
	}
}

func (w *scriptWriter) stepBody(step Step, isUndo bool) (lines []string) {
	if len(step.Notes) > 0 {
		lines = append(lines, "say "+quoteTexts(step.Notes))
	}
	checks, changes := splitAtFirstChange(step.Program)
	lines = append(lines, w.lines(checks)...)
	switch { // the progress stays as it is if a check refuses the step or its undo
	case len(changes) == 0:
	case isUndo:
		lines = append(lines, "forget 'done'")
	default:
		lines = append(lines, "record begun")
	}
	lines = append(lines, w.lines(changes)...)
	if step.Offered != "" {
		w.needs.add(step.Offered)
		name := fmt.Sprintf("command_of_step_%d", step.Number)
		w.functions = append(w.functions, function(name, []string{forScript(step.Offered)}))
		lines = append(lines, "offer "+name+continuation+quoteText(step.Offered))
		lines = append(lines, w.lines(step.Afterwards)...)
	}
	return lines
}

func (w *scriptWriter) lines(s Statement) (lines []string) {
	for _, part := range flatten(s) {
		switch part := part.(type) {
		case Run, Pipeline, GroupTool:
			lines = append(lines, w.command(Inline(part))+" || return")
		case Require:
			lines = append(lines, w.require(Condition(part)))
		case Expect:
			lines = append(lines, w.require(Condition(part)))
		case Await:
			lines = append(lines, w.wait(part))
			if part.Steady > 0 {
				lines = append(lines, w.stay(part))
			}
		case DoneIf:
			lines = append(lines, w.define(Condition(part))+" && return")
		case Confirm:
			lines = append(lines, "confirm "+quoteTexts(wrapParagraphs(part, screenWidth)))
		case Say:
			lines = append(lines, "say "+quoteText(string(part)))
		case Show:
			lines = append(lines, w.command(string(part))+" || return")
		case Request:
			lines = append(lines, w.request(part)...)
		case UnlessDone:
			lines = append(lines, w.unlessDone(part)...)
		case File:
			reader := w.store(w.filePrefix+part.Name, strings.Join(part.Lines, "\n")+"\n")
			w.readers = append(w.readers, fileReader{part.Print(), reader})
		}
	}
	return lines
}

func (w *scriptWriter) require(c Condition) string {
	line := "require " + w.define(c) + continuation + quoteText(c.Failure)
	if c.Grace > 0 {
		line += fmt.Sprint(" ", int(c.Grace.Seconds()))
	}
	return w.named("require_"+identifier(c.Goal), line)
}

func (w *scriptWriter) wait(a Await) string {
	line := fmt.Sprintf("wait_until %d %s", int(a.Limit.Seconds()), w.define(a.Condition)) +
		continuation + w.report(a.Condition) + " " + w.refresh(a.Condition) + continuation + quoteTexts([]string{a.Goal, a.Failure})
	for _, obstacle := range a.Obstacles {
		line += continuation + w.define(obstacle) + " " + quoteText(obstacle.Failure)
	}
	return w.named("wait_until_"+identifier(a.Goal), line)
}

// report returns the name of a function that shows what the condition wants, and what there is.
func (w *scriptWriter) report(c Condition) string {
	read := "echo 'not yet'"
	if c.Found != "" {
		read = w.named("read_whether_"+identifier(c.Goal), w.command(c.Found))
	}
	wanted := w.command(Quote(printable(cmp.Or(c.Wanted, c.Goal))))
	return w.named("report_whether_"+identifier(c.Goal), "report "+wanted+continuation+read)
}

// refresh returns the name of a function that runs the condition's Refresh.
func (w *scriptWriter) refresh(c Condition) string {
	if c.Refresh == "" {
		return "true"
	}
	return w.named("refresh_status", w.command(c.Refresh))
}

func (w *scriptWriter) stay(a Await) string {
	arguments := []string{w.define(a.Condition), w.wait(a), quoteText(a.Failure)}
	return fmt.Sprintf("stay %d %s", int(a.Steady.Seconds()), strings.Join(arguments, continuation))
}

func (w *scriptWriter) request(r Request) []string {
	lines := []string{w.define(r.Arrival.Condition) + " || confirm " + quoteTexts(r.Lines), w.wait(r.Arrival)}
	if r.OnlyIf == nil {
		return lines
	}
	return ifElse("! "+w.define(*r.OnlyIf), w.lines(r.Shortcut), lines)
}

func (w *scriptWriter) unlessDone(s UnlessDone) []string {
	read := "now=$(" + w.command(s.Read) + ") || return"
	return append([]string{read}, ifElse(w.command(s.IsPending), w.lines(s.Body), []string{"say " + quoteText("skipped: "+s.Message)})...)
}

func ifElse(test string, then, otherwise []string) []string {
	lines := []string{"if " + test + "; then"}
	for _, line := range then {
		lines = append(lines, "  "+line)
	}
	lines = append(lines, "else")
	for _, line := range otherwise {
		lines = append(lines, "  "+line)
	}
	return append(lines, "fi")
}

// define returns the name of a function that tests the condition.
func (w *scriptWriter) define(c Condition) string {
	return w.named("test_"+identifier(c.Goal), w.command(c.Test))
}

// named returns the name of a function with this body, and defines it if it is new.
func (w *scriptWriter) named(name, body string) string {
	if earlier, isDefined := w.nameOf[body]; isDefined {
		return earlier
	}
	if w.nameCount[name]++; w.nameCount[name] > 1 {
		name += fmt.Sprintf("__%d", w.nameCount[name]) // no identifier has two underscores in a row
	}
	w.nameOf[body] = name
	w.functions = append(w.functions, function(name, []string{body}))
	return name
}
