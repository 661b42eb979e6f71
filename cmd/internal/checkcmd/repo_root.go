package checkcmd

import (
	"os"
	"path/filepath"
)

// repositoryRoot returns the directory that CI systems resolve file names against: the nearest enclosing directory with .git, else the CI
// workspace if it contains the working directory, else ".".
func repositoryRoot(env func(string) string) string {
	dir, err := os.Getwd()
	if err != nil {
		return "."
	}
	for d := dir; ; d = filepath.Dir(d) {
		if _, err := os.Lstat(filepath.Join(d, ".git")); err == nil {
			return d
		}
		if d == filepath.Dir(d) {
			break
		}
	}
	for _, name := range []string{"GITHUB_WORKSPACE", "CI_PROJECT_DIR"} {
		if root := env(name); root != "" && isWithin(root, dir) {
			return root
		}
	}
	return "."
}

func isWithin(root, dir string) bool {
	rel, err := filepath.Rel(root, dir)
	return err == nil && filepath.IsLocal(rel)
}
