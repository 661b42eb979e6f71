package journal

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// recentBytes keeps a full journal from delaying each start of follow.
const recentBytes = 16 << 20

// RecentGroups returns the groups that the newest files in dir have written from one cluster to another. It takes no
// lock, and a missing directory is no error. With an error, it returns what the readable files have.
func RecentGroups(dir string, from, to plan.Cluster) (groups []string, err error) {
	j := &Journal{dir: dir}
	if err := j.listFiles(); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var bytesRead int64
	for _, f := range slices.Backward(j.files) {
		written := map[string]bool{}
		header, unread := j.read(f, func(r round) error {
			for _, w := range r.Writes {
				written[w.Group] = true
			}
			return nil
		})
		err = cmp.Or(err, unread)
		if header.From.ID == from.ID && header.To.ID == to.ID {
			groups = slices.AppendSeq(groups, maps.Keys(written))
		}
		if bytesRead += f.size; bytesRead >= recentBytes {
			break
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups), err
}
