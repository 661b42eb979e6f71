package fixscript

import (
	"os"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/diagnose/commit"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// inputsOf returns the files and the running connectors that a session has read. The session may be nil.
func inputsOf(s *session.Session) (in commit.Inputs) {
	if s == nil {
		return in
	}
	for _, file := range s.ConfigFiles() {
		in.Files = append(in.Files, commit.File{File: file, DiffName: diffName(file.Name)})
	}
	for _, c := range s.Survey().Connectors() {
		connector := finding.Deployed{Name: c.Name, Flow: c.FlowName(), Class: c.Class}
		in.Running = append(in.Running, commit.RunningConnector{Deployed: connector, Settings: c.Properties})
	}
	return in
}

// diffName returns the path of a file from the working directory, or "". patch and git apply neither leave that directory
// nor follow a symbolic link.
func diffName(name string) string {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	relative, err := filepath.Rel(realPath("."), realPath(name))
	if err != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return relative
}

// realPath returns "" if it fails, which filepath.Rel cannot relate to an absolute path.
func realPath(name string) string {
	absolute, _ := filepath.Abs(name)
	resolved, _ := filepath.EvalSymlinks(absolute)
	return resolved
}
