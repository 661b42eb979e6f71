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

// WriteObstacleScripts writes a script into dir for each obstacle (a problem that blocks the move) whose fix needs one,
// and records the path or the error in the obstacle. File names begin with wave, the name of the moving set of groups,
// so that one wave does not overwrite the scripts of another. wave is empty for a check.
func WriteObstacleScripts(dir string, ready *Readiness, wave string) {
	w := scriptWriter{dir: dir, uses: map[string]int{}}
	for i := range ready.Obstacles {
		o := &ready.Obstacles[i]
		// The flow for a failback always gets a script: in the wrong order, its steps start a replication loop.
		isAlwaysScripted := o.NeedsReturnFlow || o.SetsUpFeed || o.ID == ApplicationACLs
		if o.Fix.NeedsScript() || isAlwaysScripted && len(o.Fix.Steps) > 0 {
			purpose := fmt.Sprintf("Removes an obstacle to moving from %q to %q: %s (%s)",
				ready.From.Alias, ready.To.Alias, o.Title, o.ID)
			o.FixScript = w.write(scriptName(wave, remedyName(o), ready.From.Alias, "to", ready.To.Alias), purpose, &o.Fix)
		}
	}
}

// remedyName returns the part of a script's name that says what it fixes: "return-flow", or "fix-" and the obstacle's
// ID. An ID that is the code of a finding is replaced by its slug.
func remedyName(o *Obstacle) string {
	if o.NeedsReturnFlow {
		return "return-flow"
	}
	if o.SetsUpFeed {
		return "feed"
	}
	for _, c := range finding.Codes {
		if c.Code.String() == o.ID {
			return "fix-" + string(c.Slug)
		}
	}
	return "fix-" + o.ID
}

// WriteTaskScripts writes a script into dir for each task whose fix needs one, and records the path or the error in the
// task. The file names include no wave, because a change to a flow covers all waves.
func WriteTaskScripts(dir string, tasks []Task) {
	w := scriptWriter{dir: dir, uses: map[string]int{}}
	for i := range tasks {
		if t := &tasks[i]; t.Fix.NeedsScript() {
			action := strings.ReplaceAll(string(t.Kind), "-", " ")
			purpose := fmt.Sprintf("Changes %s->%s after a move: %s", t.From, t.To, action)
			t.FixScript = w.write(scriptName(string(t.Kind), t.From, "to", t.To), purpose, &t.Fix)
		}
	}
}

var notInScriptName = lazy.MustCompile(`[^\pL\pN_]+`)

// scriptName joins words into a file name, with a hyphen for each run of characters other than letters, digits and
// underscores. This removes slashes, which an alias may have, and dots, which mark the files of a wave.
func scriptName(words ...string) string {
	return strings.Trim(notInScriptName.ReplaceAllString(strings.Join(words, "-"), "-"), "-")
}

// scriptWriter writes scripts into a directory, and counts the uses of each name to keep the names distinct.
type scriptWriter struct {
	dir  string
	uses map[string]int
}

// write writes the script of a fix. A name that was used before gets the suffix -part2, -part3, and so on.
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
