package follow

import (
	"context"
	"slices"
	"time"
)

// excludedReadTime limits the time per poll spent reading records for groups that a filter excludes. After it, only offset syncs are used.
const excludedReadTime = time.Second

// translateExcluded translates the offsets of groups that a group filter excludes, and of streams groups that are not followed.
// They are saved in the state file but not committed.
// MirrorMaker 2 writes no checkpoints for these groups, so their offsets would otherwise be lost with the source.
func (f *Follower) translateExcluded(ctx context.Context, groups []*group, now time.Time) (map[*group][]translation, error) {
	if f.config.SaveState == nil || len(groups) == 0 {
		return nil, nil
	}
	c := f.config
	c.Selection.Options.AllGroups, c.Selection.Options.IncludeStreams = true, true
	if limit := &c.FetchOptions.Budget.Time; *limit == 0 || *limit > excludedReadTime {
		*limit = excludedReadTime
	}
	p, found, err := f.translate(ctx, c, groups, now)
	if err != nil {
		return nil, err
	}
	places := map[*group][]translation{}
	for planned, r := range p.Rows() {
		if g := f.groups[planned.Group]; r.SourceCommit != nil && !f.isRepartitioned(r.Topic) {
			f.watchTargetTopic(r)
			places[g] = append(places[g], f.translationOf(g, r, found.forGroup(g.id).resultFor(r), now))
		}
	}
	return places, nil
}

func (g *group) exclude(places []translation, now time.Time) {
	g.translations, g.isExcluded = places, len(places) > 0
	g.retryIfInexact(now)
}

// retryIfInexact is for a group whose offsets are only saved, and whose status therefore causes no retry.
func (g *group) retryIfInexact(now time.Time) {
	if slices.ContainsFunc(g.translations, func(t translation) bool { return !t.isCurrent || !t.isExactFor(t.Offset) }) {
		g.retryAt = now.Add(inexactRetryDelay)
	}
}
