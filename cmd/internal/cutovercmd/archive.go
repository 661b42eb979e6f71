package cutovercmd

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// archiveFormat is the -o format that writes the history's files themselves. kubectl cp needs tar in the container, and
// the image has none.
const archiveFormat = "tar"

// archivedStateFile is the name of the deployment's state file in an archive.
const archivedStateFile = "state.json"

func isArchive(out output.Destination) bool { return out.Format == archiveFormat }

// writeArchive writes the files whose name, or its part before the first dot, is among names, or all. It reads no wave, so that a
// damaged history can be fetched too.
func (o *cutoverOptions) writeArchive(outs []output.Destination, names []string) error {
	switch {
	case len(outs) > 1:
		return problem.Usagef("-o tar cannot be combined with another format; run the command once for each")
	case outs[0].File == "" && o.Streams.OutScreen().TTY:
		return problem.Usagef("-o tar does not write to a terminal; pipe it into tar xf -, and omit the -t of kubectl exec")
	}
	files, err := o.filesToArchive(names)
	if err != nil {
		return err
	}
	if err := output.CheckPaths(slices.Collect(maps.Values(files)), outs); err != nil {
		return err
	}
	write := func(w io.Writer) error {
		archive := tar.NewWriter(w)
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if err := addToArchive(archive, name, files[name]); err != nil {
				return err
			}
		}
		return archive.Close()
	}
	if outs[0].File == "" {
		err = write(o.Streams.Out)
	} else {
		err = disk.WriteConfidential(outs[0].File, func(f *os.File) error { return write(f) }) // it may hold exported records
	}
	if err != nil {
		return problem.Errorf(problem.Incomplete, "the archive is incomplete: %w; run the command again", err)
	}
	return nil
}

// filesToArchive returns the paths by their names in the archive.
func (o *cutoverOptions) filesToArchive(names []string) (map[string]string, error) {
	files, store := map[string]string{}, o.History.Store
	for _, dir := range slices.Backward(store.Dirs()) {
		if err := listFiles(dir, files); err != nil {
			return nil, problem.Usagef("reading %s: %v; name a readable directory with --dir", dir, err)
		}
	}
	if info, err := os.Stat(o.ConfiguredStateFile()); err == nil && info.Mode().IsRegular() {
		files[archivedStateFile] = o.ConfiguredStateFile()
	}
	isFound := map[string]bool{}
	maps.DeleteFunc(files, func(file, _ string) bool {
		name, _, _ := strings.Cut(file, ".")
		isFound[name], isFound[file] = true, true
		return len(names) > 0 && !slices.Contains(names, name) && !slices.Contains(names, file)
	})
	for _, name := range names {
		if !isFound[name] {
			known := slices.Sorted(maps.Keys(isFound))
			return nil, problem.Usagef("%s has no file %s. %s", store.Dir, name, cmdline.SuggestName("name", known, name))
		}
	}
	if len(files) == 0 {
		return nil, o.noWavesError()
	}
	return files, nil
}

// listFiles leaves out symbolic links, and the hidden files, which are locks and unfinished writes.
func listFiles(dir string, into map[string]string) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil
		case err != nil || name == ".":
			return err
		case entry.IsDir() && name != script.FilesPath(strings.TrimSuffix(name, path.Ext(name))):
			return fs.SkipDir // only scripts have a directory
		case !strings.HasPrefix(name, ".") && (entry.IsDir() || entry.Type().IsRegular()):
			into[name] = filepath.Join(dir, name)
		}
		return nil
	})
}

// addToArchive takes the size from the open file, because a service may replace the state file at any moment.
func addToArchive(archive *tar.Writer, name, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	header := &tar.Header{Name: name, Mode: int64(info.Mode().Perm() & 0o700), ModTime: info.ModTime().Truncate(time.Second)}
	if info.IsDir() {
		header.Typeflag = tar.TypeDir
		return archive.WriteHeader(header)
	}
	header.Size = info.Size()
	if err := archive.WriteHeader(header); err != nil {
		return err
	}
	_, err = io.CopyN(archive, f, header.Size)
	return err
}
