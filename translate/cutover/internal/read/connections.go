package read

import (
	"cmp"
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// connectForMove connects to the target and, unless it is lost, to the source.
func (r *Reader) connectForMove(ctx context.Context, s *situation.Situation) (err error) {
	r.Target, err = r.connect(ctx, &s.To)
	if err == nil && !s.IsSourceLost() {
		r.Source, err = r.connect(ctx, &s.From)
	}
	if err != nil {
		return err
	}
	return r.CheckClusterIDs(s)
}

// connect opens the cluster that info names, and fills in its address and ID. The cluster is nil only if the input
// lacks it.
func (r *Reader) connect(ctx context.Context, info *plan.Cluster) (c *Cluster, err error) {
	c, err = OpenCluster(r.session, info.Alias)
	if err == nil {
		info.Bootstrap = r.session.ClientConfigs[info.Alias].Bootstrap
		info.ID, err = c.ID(ctx)
	}
	return c, err
}

// ConnectToReachable connects to both clusters, and returns the errors of those that are unreachable. It fails only if
// the input is not about these clusters, or a cluster's ID differs from the one in the history.
func (r *Reader) ConnectToReachable(ctx context.Context, s *situation.Situation) (errorsByCluster, error) {
	if err := r.session.IncludeClusters(ctx, s.Direction()); err != nil {
		return nil, err
	}
	s.Described = r.flowsBetween(s.Direction())
	// A cluster that has been left may be gone from a deployment that goes on with a third.
	hasOther := r.session.HasClusterBeside(s.Direction())
	errs := errorsByCluster{}
	for _, info := range []*plan.Cluster{&s.From, &s.To} {
		switch c, err := r.connect(ctx, info); {
		case c == nil && !hasOther: // the input lacks this cluster
			return nil, err
		case c == nil:
			errs[info.Alias] = fmt.Errorf("the input no longer has cluster %q; once that is back, add it again", info.Alias)
		case err != nil:
			errs[info.Alias] = err
		default:
			r.setConnection(s, info.Alias, c)
		}
	}
	return errs, r.CheckClusterIDs(s)
}

// errorsByCluster holds the errors of the clusters that could not be read, by alias.
type errorsByCluster map[string]error

// clusterNamed returns the connection to one of the two clusters, or nil if there is none.
func (r *Reader) clusterNamed(s *situation.Situation, alias string) *Cluster {
	if alias == s.From.Alias {
		return r.Source
	}
	return r.Target
}

func (r *Reader) setConnection(s *situation.Situation, alias string, c *Cluster) {
	if alias == s.From.Alias {
		r.Source = c
	} else {
		r.Target = c
	}
}

// IsConnectedTo reports whether requests can be sent to a cluster. One without a connection need not be lost:
// cutover status goes on without whichever cluster fails to answer.
func (r *Reader) IsConnectedTo(s *situation.Situation, alias string) bool {
	return r.clusterNamed(s, alias) != nil
}

func (r *Reader) isConnectedToBoth(s *situation.Situation) bool {
	return r.IsConnectedTo(s, s.From.Alias) && r.IsConnectedTo(s, s.To.Alias)
}

// unconnectedCluster returns the alias of one of the two clusters that is not contacted, or "".
func (r *Reader) unconnectedCluster(s *situation.Situation) string {
	return lists.FindOrZero([]string{s.From.Alias, s.To.Alias}, func(alias string) bool { return !r.IsConnectedTo(s, alias) })
}

// CheckClusterIDs returns an error if a connected cluster has another ID than its alias had in a recorded move.
func (r *Reader) CheckClusterIDs(s *situation.Situation) error {
	for _, w := range s.History.Waves {
		for _, m := range w.Moves {
			if err := cmp.Or(r.checkClusterID(s, w, m.From), r.checkClusterID(s, w, m.To)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Reader) checkClusterID(s *situation.Situation, w *history.Wave, recorded plan.Cluster) error {
	for _, now := range []plan.Cluster{s.From, s.To} {
		isComparable := recorded.Alias == now.Alias && recorded.ID != "" && r.IsConnectedTo(s, now.Alias)
		if isComparable && recorded.ID != now.ID {
			return cutover.Refusef("%s belongs to other clusters: its %q has the ID %s, but the given address leads to %s; "+
				"check the configuration, or keep this migration in another directory with --dir",
				r.Store.WavePath(w.Name), now.Alias, recorded.ID, now.ID)
		}
	}
	return nil
}
