package read

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// LocalFiles looks for the export of the last failover, and reads the state file.
func (r *Reader) LocalFiles(s *situation.Situation) history.LocalFiles {
	export := s.History.LastExport()
	if export == "" {
		return history.LocalFiles{}
	}

	path, saved := r.KeptState(s)
	files := history.LocalFiles{HasStateFile: path != "", ReadAt: r.Now()}
	for _, dir := range []string{".", r.Store.Dir} { // in a pod, compare writes it into the history
		if _, err := os.Stat(filepath.Join(dir, export)); err == nil {
			files.HasExport = true
		}
	}
	if state := saved.Find(s.History.Home.String()); state != nil {
		files.StateConfirmed = lastConfirmed(state, s.History.GroupsOn(s.History.Home.Source))
	}
	return files
}

// KeptStateFile returns the state file for the next failover, and the command of the service that is seen to write it.
// Either may be empty.
func (r *Reader) KeptStateFile(s *situation.Situation) (path, service string) {
	configured, _ := filepath.Abs(r.configuredStateFile) // if that fails, it equals no service's file
	for _, running := range r.Store.Services() {
		if running.StateFile != "" && (r.configuredStateFile == "" || running.StateFile == configured) {
			return cmp.Or(r.configuredStateFile, running.StateFile), running.Command
		}
	}
	return cmp.Or(r.configuredStateFile, s.StatePath), ""
}

// KeptState returns the state file for the next failover. One that cannot be read shows nothing.
func (r *Reader) KeptState(s *situation.Situation) (path string, saved statefile.Flows) {
	path, _ = r.KeptStateFile(s)
	saved, _ = operations.ReadStateFile(path)
	return path, saved
}

// lastConfirmed returns the time of a state file's oldest offset. It is zero if the file knows one of the groups, but
// has no translated offset for it, as while the flow excludes it.
func lastConfirmed(state *statefile.State, groups []string) time.Time {
	known := slices.Concat(state.ExcludedGroups, state.UsedOnTarget)
	for _, e := range state.Positions {
		if state.Vanished[e.Group] == 0 {
			known = append(known, e.Group)
		}
	}
	saved := state.SavedGroups()
	if lacking := nameset.Without(nameset.Intersect(groups, sorted.Set(known)), saved.IDs); len(lacking) > 0 || len(saved.IDs) == 0 {
		return time.Time{}
	}
	return time.UnixMilli(saved.ConfirmedAt)
}
