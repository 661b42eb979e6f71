package checkcmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// readConfigDir returns the files under root that look like MirrorMaker 2's, also those that cannot be read, and those of Connect
// workers.
func readConfigDir(root string, warnings io.Writer) ([]loader.File, error) {
	paths, err := listCandidateFiles(root)
	if err != nil {
		return nil, problem.Usagef("%v; make it readable, or specify the files to check instead of the directory", err)
	}
	var out []loader.File
	for _, path := range paths {
		found, err := readFoundFile(path, warnings)
		if err != nil {
			found = judgeUnopened(path, err, warnings)
		}
		out = append(out, found...)
	}
	return joinCharts(root, out), nil
}

// judgeUnopened has only the name to go by. Most scripts and notes are unrelated, so they fail the run only if it is MirrorMaker 2's.
func judgeUnopened(path string, err error, warnings io.Writer) []loader.File {
	if (loader.IsScript(path, nil) || isPlainText(path)) && !isNamedLikeMM2(path) {
		fmt.Fprintf(warnings, "skipped: %v\n", err)
		return nil
	}
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		err = withPath.Err
	}
	return []loader.File{loader.Unopened(path, err)}
}

func isNamedLikeMM2(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	return strings.Contains(name, "mm2") || strings.Contains(name, "mirror")
}

func isPlainText(path string) bool { return strings.EqualFold(filepath.Ext(path), ".txt") }

// readFoundFile returns nothing for an unrelated file.
func readFoundFile(path string, warnings io.Writer) ([]loader.File, error) {
	stored, err := limit.Configuration.ReadFile(path)
	if _, isTooLarge := errors.AsType[*limit.Error](err); isTooLarge {
		if output.FileHasFormat(path, loader.IsBinary) || isPlainText(path) && !output.FileHasFormat(path, loader.IsBareConfiguration) {
			return nil, nil
		}
		return readLargeFile(path, warnings)
	}
	if err != nil {
		return nil, err
	}
	file := loader.NewFile(path, stored)
	b := file.Bytes
	if loader.IsBinary(b) || !isNamedLikeMM2(path) && !loader.HasTrace(path, b) {
		return nil, nil
	}
	if isPlainText(path) && !loader.IsBareConfiguration(b) {
		return nil, nil
	}
	if loader.IsScript(path, b) && int64(len(b)) > limit.Script.Bytes {
		if loader.LooksLikeMM2(b) {
			return []loader.File{loader.Oversized(path, limit.Script)}, nil
		}
		return nil, nil
	}
	switch script := loader.ParseScript(path, b); {
	case script != nil && !script.IsEmpty():
		file.Extract = script.OnlySent()
		return []loader.File{file}, nil
	case script == nil && (mayBeMM2File(path, b) || loader.IsConnectWorkerConfig(b)):
		return []loader.File{file}, nil
	}
	return nil, nil
}

// mayBeMM2File is for a file that nobody has said to be a configuration.
func mayBeMM2File(path string, b []byte) bool {
	isOtherApplication := func() bool { return !isNamedLikeMM2(path) && loader.HasOnlyClustersKey(b) }
	return loader.MentionsMM2Config(b) && !isOtherApplication() && !lint.IsUnrelatedTemplate(b)
}

// readLargeFile judges a file above the limit by the part within it. A repository may hold large data files, which must not fail the run.
func readLargeFile(path string, warnings io.Writer) ([]loader.File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	start, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), limit.Configuration.Bytes))
	if err != nil {
		return nil, err
	}
	if output.FileHasFormat(path, loader.MentionsMM2Config) || loader.LooksLikeMM2(start) {
		return []loader.File{loader.Oversized(path, limit.Configuration)}, nil
	}
	fmt.Fprintf(warnings, "skipped: %s: larger than %s, the limit for a configuration\n", path, limit.Configuration)
	return nil, nil
}

// foundScripts returns the names of the scripts that come from a directory. A script that is an argument itself is checked
// together with the other files.
func foundScripts(files []loader.File, arguments []string) map[string]bool {
	found := map[string]bool{}
	for _, f := range files {
		if f.Extract != nil && !isArgument(f.Name, arguments) {
			found[f.Name] = true
		}
	}
	return found
}

// nestedFiles returns the names of the files that are neither an argument nor directly in a directory that is one.
func nestedFiles(files []loader.File, arguments []string) map[string]bool {
	isNamed := map[string]bool{}
	for _, argument := range arguments {
		isNamed[filepath.Clean(argument)] = true
	}
	nested := map[string]bool{}
	for _, f := range files {
		isInKubernetes := kube.IsReference(f.Name)
		nested[f.Name] = !isInKubernetes && !isNamed[filepath.Clean(f.Name)] && !isNamed[filepath.Dir(f.Name)]
	}
	return nested
}

func isArgument(name string, arguments []string) bool {
	return slices.ContainsFunc(arguments, func(argument string) bool { return filepath.Clean(argument) == filepath.Clean(name) })
}

// listCandidateFiles lists possible configuration files under root, skipping hidden directories and symlinks to directories. It includes
// symlinks to files not otherwise listed, because Kubernetes mounts a ConfigMap as symlinks into a hidden directory.
func listCandidateFiles(root string) ([]string, error) {
	var paths []string
	links := map[string]bool{}
	top := root + string(filepath.Separator) // the trailing separator makes WalkDir follow root if it is a symlink
	err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		if err != nil && path != top { // reading the directory as a file fails in the same way, which reports it
			paths = append(paths, path)
			return filepath.SkipDir
		}
		if err != nil {
			return err
		}
		if d.IsDir() {
			if path != top && d.Name()[0] == '.' {
				return filepath.SkipDir
			}
			return nil
		}
		if slices.Contains(nonConfigExtensions, strings.ToLower(filepath.Ext(path))) || loader.IsProgramName(path) {
			return nil
		}
		info, err := os.Stat(path)
		isLink := d.Type()&fs.ModeSymlink != 0
		if err != nil && isLink && !isNamedLikeMM2(path) || err == nil && !info.Mode().IsRegular() {
			return nil
		}
		if isLink {
			links[path] = true
		}
		paths = append(paths, path)
		return nil
	})
	if err != nil || len(links) == 0 {
		return paths, err
	}
	seen := map[string]bool{}
	twice := map[string]bool{}
	for _, link := range []bool{false, true} { // regular files first, so that a symlink to one counts as the duplicate
		for _, path := range paths {
			if links[path] != link {
				continue
			}
			target, err := filepath.Abs(path)
			if err != nil {
				return nil, err
			}
			if target, err = filepath.EvalSymlinks(target); err != nil {
				continue // it is reported when it is read
			}
			twice[path] = seen[target]
			seen[target] = true
		}
	}
	return slices.DeleteFunc(paths, func(p string) bool { return twice[p] }), nil
}

// nonConfigExtensions lists file types that are skipped when scanning a directory: documentation and reports often quote
// configurations, as does source code.
var nonConfigExtensions = []string{".md", ".markdown", ".mdx", ".rst", ".adoc", ".asciidoc", ".html", ".htm", ".log",
	".xml", ".svg", ".css", ".scss", ".csv", ".hcl", ".proto", ".ipynb", ".lock", ".sum", ".mod", ".diff",
	".patch", ".sarif"}
