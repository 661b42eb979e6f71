package history

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// This file decides whether the records of an export are still in a file.

// topicExport is the fullest export of a topic, and what has become of it.
type topicExport struct {
	ExportedTopic
	isIntact bool
	// savedIn is the file that has its records or, if it is not intact, those that a later export has still found.
	savedIn string
}

var (
	errNotFound      = errors.New("it is not found here")
	errNotRegular    = errors.New("it is not a regular file")
	errLacksRecords  = errors.New("it no longer has all its records")
	errOtherFailover = errors.New("its offsets are those of another failover")
)

// exportsOf returns an outage's exports by topic, and the files that should be replaced by a new export.
func (s Store) exportsOf(o *outage) (_ map[string]topicExport, faults []snapshot.ExportFault) {
	recorded := map[string][]ExportedTopic{} // oldest first
	for _, e := range o.failovers {
		for _, t := range e.Exported {
			recorded[t.Topic] = append(recorded[t.Topic], t)
		}
	}
	if len(recorded) == 0 {
		return s.readUnrecordedExport(o)
	}

	byTopic, files := map[string]topicExport{}, exportFiles{}
	for _, moved := range o.topics() {
		if len(recorded[moved.Topic]) == 0 {
			continue
		}
		export, fault := s.checkTopic(recorded[moved.Topic], files)
		byTopic[moved.Topic] = export
		if fault != nil && !slices.Contains(faults, *fault) {
			faults = append(faults, *fault)
		}
	}
	return byTopic, faults
}

// checkTopic takes the exports of one topic, oldest first. There is no fault if the newest is intact, since another would
// find no more.
func (s Store) checkTopic(exports []ExportedTopic, files exportFiles) (topicExport, *snapshot.ExportFault) {
	newest := exports[len(exports)-1]
	fullest := newest
	for _, t := range slices.Backward(exports) {
		if t.records() > fullest.records() {
			fullest = t
		}
	}
	export := topicExport{ExportedTopic: fullest, isIntact: s.checkRecorded(fullest, files) == nil}
	present := fullest
	if !export.isIntact {
		present = newest
		if err := s.checkRecorded(newest, files); err != nil {
			return export, &snapshot.ExportFault{File: newest.File, Reason: err.Error()}
		}
	}
	if present.records() > 0 {
		export.savedIn = present.File
	}
	return export, nil
}

// maxRecordingDelay is how long after its last write an export is recorded, at most.
const maxRecordingDelay = time.Minute

// checkRecorded returns why no file has the records of t. An export may be large, so it is read only if its time has changed.
func (s Store) checkRecorded(t ExportedTopic, files exportFiles) error {
	if t.records() == 0 {
		return nil
	}
	return s.tryExportPaths(t.File, func(path string) error {
		info, err := statExport(path)
		if err == nil {
			age := t.Time.Sub(info.ModTime())
			if isAsWritten := 0 <= age && age <= maxRecordingDelay; isAsWritten {
				return nil
			}
			var found *compare.Report
			if found, err = files.read(path); err == nil && !t.mayBeIn(found) {
				return errLacksRecords
			}
		}
		if mayBePrivateExport(path, info != nil, err) {
			return nil
		}
		return err
	})
}

// mayBePrivateExport reports whether an error only shows that the export belongs to another user, as it does for a service.
// A working directory that may not be searched denies every relative path, which says nothing about the file.
func mayBePrivateExport(path string, exists bool, err error) bool {
	return errors.Is(err, fs.ErrPermission) && (exists || filepath.IsAbs(path))
}

// mayBeIn reports whether a file has enough records at the offsets of t.
func (t ExportedTopic) mayBeIn(file *compare.Report) bool {
	result, _ := resultOf(t.Topic, file.Topics)
	ranges := rangesByPartition(result)
	return !slices.ContainsFunc(t.Partitions, func(p ExportedPartition) bool {
		var most int64
		for _, r := range ranges[p.Partition] {
			most += min(r.Records, p.Left.Source.Intersect(proof.Range{Start: r.Source.First, End: r.Source.Last + 1}).Len())
		}
		return most < p.Left.Records.Min
	})
}

// readUnrecordedExport reads the file that status has suggested. An earlier release has not recorded it in the history.
func (s Store) readUnrecordedExport(o *outage) (map[string]topicExport, []snapshot.ExportFault) {
	name, byTopic := o.suggestedExport(), map[string]topicExport{}
	var found *compare.Report
	err := s.tryExportPaths(name, func(path string) (err error) {
		if _, err = statExport(path); errors.Is(err, fs.ErrPermission) { // nothing says that there is one
			return errNotFound
		} else if err != nil {
			return err
		}
		if found, err = readFile(path, compare.ReadExport); err == nil && s.isOfOtherOutage(found, o) {
			return errOtherFailover
		}
		return err
	})
	switch {
	case errors.Is(err, errNotFound):
		return nil, nil
	case err != nil:
		return nil, []snapshot.ExportFault{{File: name, Reason: err.Error()}}
	}
	for _, moved := range o.topics() {
		if result, isInFile := resultOf(moved.Topic, found.Topics); isInFile {
			export := topicExport{ExportedTopic: ExportedTopic{Topic: moved.Topic, File: name, Partitions: o.summarize(moved, result)}, isIntact: true}
			if export.records() > 0 {
				export.savedIn = name
			}
			byTopic[moved.Topic] = export
		}
	}
	return byTopic, nil
}

// isOfOtherOutage reports whether the unreplicated records of a file cannot be those of an outage. Either a partition had
// been replicated beyond them before, as the failover's state file shows, or all were produced after the failback.
func (s Store) isOfOtherOutage(file *compare.Report, o *outage) bool {
	first := o.failovers[0]
	state, err := readFile(s.Path(moveFileName(first.Wave, first.Number, stateSuffix)), statefile.Read)
	if err != nil { // an unprepared failover has none
		state = &statefile.State{}
	}
	replicated := state.ReplicatedTo()
	var partitions, laterPartitions int
	for _, moved := range o.topics() {
		result, _ := resultOf(moved.Topic, file.Topics)
		_, returned, hasReturned := o.returnOf(moved.Topic)
		for id, ranges := range rangesByPartition(result) {
			ranges = slices.DeleteFunc(ranges, func(r compare.RecordRange) bool { return r.Status != compare.NotYetReplicated })
			if len(ranges) == 0 {
				continue
			}
			partitions++
			switch tp := (kafka.TopicPartition{Topic: moved.Topic, Partition: id}); {
			case ranges[len(ranges)-1].Source.Last < replicated[tp].Source:
				return true
			case hasReturned && ranges[0].Source.First >= endOf(returned.TargetEnds, id):
				laterPartitions++
			}
		}
	}
	return partitions > 0 && laterPartitions == partitions
}

// tryExportPaths calls check for each path that an export may have, until it succeeds. Otherwise it returns the error of the
// first file that exists, or errNotFound.
func (s Store) tryExportPaths(file string, check func(path string) error) error {
	first := errNotFound
	for _, path := range append([]string{file, filepath.Base(file)}, s.exportPathsNearWaves(file)...) {
		err := check(path)
		if err == nil {
			return nil
		}
		if errors.Is(first, errNotFound) {
			first = err
		}
	}
	return first
}

// exportPathsNearWaves returns the paths that do not depend on the working directory. An export lies with the waves in a pod,
// and usually beside their directory elsewhere.
func (s Store) exportPathsNearWaves(file string) (paths []string) {
	for _, dir := range s.Dirs() {
		if dir, err := filepath.Abs(dir); err == nil {
			paths = append(paths, filepath.Join(dir, filepath.Base(file)), filepath.Join(filepath.Dir(dir), file))
		}
	}
	return paths
}

// exportPathToRecord makes a path absolute, unless a command in another working directory finds the file anyway.
func (s Store) exportPathToRecord(file string) string {
	if path, err := filepath.Abs(file); err == nil && !slices.Contains(s.exportPathsNearWaves(file), path) {
		return path
	}
	return file
}

func statExport(path string) (fs.FileInfo, error) {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errNotFound
	case err != nil:
		return nil, fmt.Errorf("it cannot be read: %w", err)
	case !info.Mode().IsRegular(): // a pipe would block
		return nil, errNotRegular
	default:
		return info, nil
	}
}

// exportFiles has the exports that were read, by path. One file has many topics.
type exportFiles map[string]func() (*compare.Report, error)

func (files exportFiles) read(path string) (*compare.Report, error) {
	if files[path] == nil {
		files[path] = sync.OnceValues(func() (*compare.Report, error) { return readFile(path, compare.ReadExport) })
	}
	return files[path]()
}
