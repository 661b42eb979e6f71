package history

import (
	"cmp"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/disk"
)

// Service is a running watch or follow that reads a store's waves.
type Service struct {
	Command   string `json:"command"`             // "watch" or "follow"
	StateFile string `json:"stateFile,omitempty"` // the absolute path of the file that it keeps
}

// serviceFiles matches the files in which services describe themselves. Each holds a lock on its own, so the file of a
// killed process claims nothing.
const serviceFiles = ".service.*.lock"

// Register makes a service visible to Services until unregister is called. It creates the directory if necessary, and
// unregister then removes it unless it has got other files.
func (s Store) Register(service Service) (unregister func(), _ error) {
	_, statErr := os.Stat(s.Dir)
	if err := disk.MkdirAll(s.Dir); err != nil {
		return nil, err
	}
	s.removeEndedServices()
	f, err := disk.CreateTemp(s.Dir, serviceFiles)
	if err != nil {
		return nil, err
	}
	unregister = func() {
		f.Close()
		os.Remove(f.Name())
		if isOwnDir := statErr != nil; isOwnDir {
			os.Remove(s.Dir)
		}
	}
	// Others test the lock only once the file has content, so they cannot be in the way here.
	if err := cmp.Or(disk.Lock(f), json.NewEncoder(f).Encode(service)); err != nil {
		unregister()
		return nil, err
	}
	return unregister, nil
}

// Services returns the services that are seen to run, sorted by command. Others may run unseen: with another history,
// of an older release, or on a file system without locks.
func (s Store) Services() (running []Service) {
	s.SecondDir = "" // a service there may not see a new wave
	for _, path := range s.pathsMatching(serviceFiles) {
		if service, err := readFile(path, decodeService); err == nil && disk.IsLocked(path) {
			running = append(running, *service)
		}
	}
	slices.SortFunc(running, func(a, b Service) int { return cmp.Compare(a.Command, b.Command) })
	return running
}

// IsFollowed reports whether a follow is among the Services.
func (s Store) IsFollowed() bool {
	return slices.ContainsFunc(s.Services(), func(running Service) bool { return running.Command == "follow" })
}

func (s Store) removeEndedServices() {
	for _, path := range s.pathsMatching(serviceFiles) {
		if _, err := readFile(path, decodeService); err == nil && !disk.IsLocked(path) {
			os.Remove(path)
		}
	}
}

func decodeService(r io.Reader) (*Service, error) {
	const maxBytes = 64 << 10
	service := &Service{}
	return service, json.NewDecoder(io.LimitReader(r, maxBytes)).Decode(service)
}

func (s Store) pathsMatching(pattern string) (paths []string) {
	for _, dir := range s.Dirs() {
		entries, _ := os.ReadDir(dir) // a directory that cannot be read shows nothing
		for _, e := range entries {
			if isMatch, _ := filepath.Match(pattern, e.Name()); isMatch && e.Type().IsRegular() {
				paths = append(paths, filepath.Join(dir, e.Name()))
			}
		}
	}
	return paths
}
