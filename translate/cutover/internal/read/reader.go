package read

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Reader has the connections of one command. It keeps nothing of what it reads.
type Reader struct {
	Source, Target *Cluster // nil unless connected
	Store          history.Store
	Now            func() time.Time

	sleep               func(context.Context, time.Duration) error
	session             *session.Session // nil for a status of the files alone
	planning            operations.Options
	planOptions         plan.Options
	diagnosing          diagnose.Options
	configuredStateFile string
}

// New returns a reader that is not connected yet.
func New(q *request.Request) *Reader {
	return &Reader{
		Store:               q.Store,
		Now:                 q.Now,
		sleep:               q.Sleep,
		session:             q.Session,
		planning:            q.Planning,
		planOptions:         q.PlanOptions,
		diagnosing:          q.Diagnosis,
		configuredStateFile: q.KeptStateFile,
	}
}

// IsLive reports whether the command has clusters to ask.
func (r *Reader) IsLive() bool { return r.session != nil }

// Ledgers returns the cache of what the translations of this command have read.
func (r *Reader) Ledgers() *fetch.Ledgers { return r.planning.Ledgers }

// ShowProgress tells the operator what a long read is doing.
func (r *Reader) ShowProgress(step string) { r.session.Progress(step) }

// Describe returns the deployment of MirrorMaker 2 in the form that a state file keeps.
func (r *Reader) Describe(s *situation.Situation) *saved.Deployment {
	return r.session.Describe(s.Direction())
}

// AssumeDrills makes all further snapshots take s.AssumedDrills for drills that are under way.
func (r *Reader) AssumeDrills(s *situation.Situation) {
	r.session.AddMoves = func(snap *snapshot.Snapshot) { r.Store.AddMoves(snap, s.Waves, s.AssumedDrills...) }
}
