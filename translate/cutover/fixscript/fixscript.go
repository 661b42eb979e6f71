package fixscript

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/commit"
	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// WriteForObstacles writes a script into dir for each obstacle (a problem that blocks the move) whose fix needs one,
// and records the path or the error in the obstacle. File names begin with wave, the name of the moving set of groups,
// so that one wave does not overwrite the scripts of another. wave is empty for a check.
func WriteForObstacles(dir string, s *session.Session, ready *cutover.Readiness, wave string) {
	w := fileWriter{dir: dir, session: s, uses: map[string]int{}}
	for i := range ready.Obstacles {
		o := &ready.Obstacles[i]
		// The flow for a failback always gets a script: in the wrong order, its steps start a replication loop.
		isAlwaysScripted := o.NeedsReturnFlow || o.SetsUpFeed || o.ID == cutover.ApplicationACLs
		if o.Fix.NeedsScript() || isAlwaysScripted && len(o.Fix.Steps) > 0 {
			purpose := fmt.Sprintf("Removes an obstacle to moving from %q to %q: %s (%s)",
				ready.From.Alias, ready.To.Alias, o.Title, o.ID)
			o.FixScript = w.write(nameset.FileName(wave, remedyName(o), ready.From.Alias, "to", ready.To.Alias), purpose, &o.Fix)
		}
	}
}

// remedyName returns the part of a script's name that says what it fixes: "return-flow", or "fix-" and the obstacle's
// ID. An ID that is the code of a finding is replaced by its slug.
func remedyName(o *cutover.Obstacle) string {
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

// WriteForTasks writes a script into dir for each task whose fix needs one, and records the path or the error in the
// task. The file names include no wave, because a change to a flow covers all waves.
func WriteForTasks(dir string, s *session.Session, tasks []cutover.Task) {
	w := fileWriter{dir: dir, session: s, uses: map[string]int{}}
	for i := range tasks {
		t := &tasks[i]
		// A retirement must be recorded only after the flows are gone.
		if isRetirement := t.Kind == history.TaskSwitchOff && len(t.Fix.Steps) > 0; isRetirement {
			t.FixScript = w.write(nameset.FileName("retire", t.From), "Removes the flows of "+t.From+", and records its retirement", &t.Fix)
		} else if t.Fix.NeedsScript() {
			action := strings.ReplaceAll(string(t.Kind), "-", " ")
			purpose := fmt.Sprintf("Changes %s->%s after a move: %s", t.From, t.To, action)
			t.FixScript = w.write(nameset.FileName(string(t.Kind), t.From, "to", t.To), purpose, &t.Fix)
		}
	}
}

// WriteForWayBack writes a script into dir for each step whose fix needs one. The cutover.WayBack may be nil.
func WriteForWayBack(dir string, s *session.Session, w *cutover.WayBack) {
	if w == nil {
		return
	}
	writer := fileWriter{dir: dir, session: s, uses: map[string]int{}}
	for i := range w.Steps {
		if step := &w.Steps[i]; step.Fix.NeedsScript() {
			purpose := fmt.Sprintf("Takes step %d of the way back from %q to %q", i+1, w.Standby, w.Home)
			step.FixScript = writer.write(nameset.FileName(string(step.Kind), w.Home, w.Standby), purpose, &step.Fix)
		}
	}
}

// fileWriter writes scripts into a directory, and counts the uses of each name to keep the names distinct.
type fileWriter struct {
	dir     string
	session *session.Session // has the files that the scripts leave stale; nil if only the history was read
	uses    map[string]int
}

// write writes the script of a fix, and the files to commit. A name that was used before gets the suffix -part2, -part3, and so on.
func (w fileWriter) write(name, purpose string, fix *finding.Fix) cutover.FixScript {
	w.uses[name]++
	if w.uses[name] > 1 {
		name += fmt.Sprintf("-part%d", w.uses[name])
	}
	toCommit := commit.Of(fix.Steps, inputsOf(w.session))
	path, err := script.WriteInto(w.dir, name, purpose, fix, &toCommit)
	switch {
	case err != nil:
		return cutover.FixScript{ScriptError: err.Error()}
	case toCommit.IsEmpty():
		return cutover.FixScript{ScriptPath: path}
	}
	return cutover.FixScript{ScriptPath: path, Commit: &toCommit}
}
