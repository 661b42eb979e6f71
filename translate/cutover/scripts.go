package cutover

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// FixScript says where the script of a fix is, or why it could not be written. It is zero if the fix needs none.
type FixScript struct {
	ScriptPath  string `json:"script,omitempty"`
	ScriptError string `json:"scriptError,omitempty"`
}

// WriteObstacleScripts writes the scripts that the remaining obstacles need. Their names begin with that of the wave,
// which is empty for a check, so that one wave does not replace the script of another.
func WriteObstacleScripts(dir string, ready *Readiness, wave string) {
	w := scriptWriter{dir, map[string]int{}}
	for i := range ready.Obstacles {
		o := &ready.Obstacles[i]
		// Even plain steps of a return flow start a loop if they are taken in the wrong order.
		isAlwaysScripted := o.needsReturnFlow || o.ID == ApplicationACLs
		if o.Fix.NeedsScript() || isAlwaysScripted && len(o.Fix.Steps) > 0 {
			purpose := fmt.Sprintf("Removes an obstacle to moving from %q to %q: %s (%s)",
				ready.From.Alias, ready.To.Alias, o.Title, o.ID)
			o.FixScript = w.write(scriptName(wave, o.remedyName(), ready.From.Alias, "to", ready.To.Alias), purpose, &o.Fix)
		}
	}
}

func (o *Obstacle) remedyName() string {
	if o.needsReturnFlow {
		return "return-flow"
	}
	for _, c := range finding.Codes {
		if c.Code.String() == o.ID {
			return "fix-" + string(c.Slug)
		}
	}
	return "fix-" + o.ID
}

// WriteTaskScripts writes the scripts that tasks need. A task about a flow covers all waves, so its script is named
// after none.
func WriteTaskScripts(dir string, tasks []Task) {
	w := scriptWriter{dir, map[string]int{}}
	for i := range tasks {
		if t := &tasks[i]; t.Fix.NeedsScript() {
			action := strings.ReplaceAll(string(t.Kind), "-", " ")
			purpose := fmt.Sprintf("Changes %s->%s after a move: %s", t.From, t.To, action)
			t.FixScript = w.write(scriptName(string(t.Kind), t.From, "to", t.To), purpose, &t.Fix)
		}
	}
}

var notInScriptName = lazy.MustCompile(`[^\pL\pN_]+`)

// scriptName leaves out slashes, which an alias may have, and dots, which mark the files of a wave.
func scriptName(words ...string) string {
	return strings.Trim(notInScriptName.ReplaceAllString(strings.Join(words, "-"), "-"), "-")
}

// scriptWriter writes the scripts of one screen, each under a name of its own.
type scriptWriter struct {
	dir  string
	uses map[string]int
}

func (w scriptWriter) write(name, purpose string, fix *finding.Fix) FixScript {
	w.uses[name]++
	if w.uses[name] > 1 {
		name += fmt.Sprintf("-part%d", w.uses[name])
	}
	path, err := script.WriteInto(w.dir, name, purpose, fix)
	if err != nil {
		return FixScript{ScriptError: err.Error()}
	}
	return FixScript{ScriptPath: path}
}
