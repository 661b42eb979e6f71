package pod

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Fetcher writes the commands that bring files out of the pod.
type Fetcher struct {
	Pod
	HistoryDir string // where cutover report looks without --dir
	Time       time.Time
}

// Fetch returns a command that copies a file into the working directory.
func (f Fetcher) Fetch(path string) string {
	return f.archive(filepath.Dir(path), filepath.Base(path)) + " | tar xf -"
}

// FetchScript returns a command that copies a script, its undo and its data into a new directory, and the script's path
// there. A script keeps its progress beside it, so in a directory that was used before it would skip steps.
func (f Fetcher) FetchScript(path string) (command, localPath string) {
	dir := "fix-" + f.Time.UTC().Format("20060102T150405Z")
	name, _, _ := strings.Cut(filepath.Base(path), ".")
	command = fmt.Sprintf("mkdir %s &&\n%s |\n  tar xf - -C %[1]s", dir, f.archive(filepath.Dir(path), name))
	return command, dir + "/" + filepath.Base(path)
}

// archive asks for no terminal, which would change the bytes.
func (f Fetcher) archive(dir, name string) string {
	command := fmt.Sprintf("kubectl exec %s -- mm2doctor \\\n  cutover report %s -o tar", f.target(), shell.Quote(name))
	if dir != filepath.Clean(f.HistoryDir) {
		command += " --dir " + shell.Quote(dir)
	}
	return command
}
