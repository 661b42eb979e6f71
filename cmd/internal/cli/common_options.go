// Package cli has what the commands share: the connection flags, the loading of the deployment, the opening of a session
// with its clusters, progress messages and the version.
package cli

import (
	"context"
	"errors"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// CommonOptions holds the flags and the environment (streams and clock) of every command that reads clusters.
type CommonOptions struct {
	ConnectionFlags
	Output  []string
	Verbose bool
	Quiet   bool

	// LoadDeployment sets these.
	History             *history.Reader
	configuredStateFile string
	settingsErr         error

	NeedsNoInput      bool // the command also works without a configuration, so invalid settings do not stop it
	ReadsFormerSource bool // the command looks at a cluster that a failover has left
	IsFailback        bool // --flow may name a flow that no longer runs
	// KnownStateFile is the state file that the command keeps. A suggested failover names it.
	KnownStateFile string

	Streams *term.Streams
	Now     func() time.Time
	Sleep   func(context.Context, time.Duration) error
}

func NewCommonOptions(s *term.Streams) CommonOptions {
	o := CommonOptions{Streams: s, Now: time.Now}
	o.Sleep = func(ctx context.Context, d time.Duration) error {
		s.CountDown(d)
		return session.Sleep(ctx, d)
	}
	o.SharePacers()
	if s.Clock != nil {
		o.Now, o.Sleep = s.Clock.Now, s.Clock.Sleep
	}
	o.History = &history.Reader{Store: history.Store{Dir: history.DefaultDir}, Note: o.note}
	return o
}

// SessionConfig returns the connection flags together with what else a session needs: standard input, the clock, the
// linter, and the callbacks that print progress and notes.
func (o *CommonOptions) SessionConfig() session.Config {
	c := o.Config
	c.Stdin, c.Tool, c.Now, c.Progress = o.Streams.In, "mm2doctor "+Version, o.Now, ProgressReporter(o.Streams, o.Quiet)
	c.Linter = diagnose.Linter{}
	c.Note = o.note
	c.ReadLimit.BytesPerSecond = o.readRate.Or(o.ReadLimit.BytesPerSecond)
	if !o.isTimeoutGiven() {
		c.SilenceLimit = silenceLimit
	}
	return c
}

// Connect opens a session on the input that the command line names: live clusters, a snapshot or pasted output. The
// caller must close it.
func (o *CommonOptions) Connect(ctx context.Context) (*session.Session, error) {
	if o.IsFailback {
		return o.ConnectWith(ctx, session.OpenForFailback)
	}
	return o.ConnectWith(ctx, session.Open)
}

// Opener is one of the ways in which package session opens a session.
type Opener func(context.Context, session.Config) (*session.Session, error)

// ConnectWith is Connect for a command that has its own way to find the clusters.
func (o *CommonOptions) ConnectWith(ctx context.Context, open Opener) (*session.Session, error) {
	WarnIfVersionIsNewer(o.Streams.Err, "--mm2-version", o.MM2Version)
	s, err := open(ctx, o.SessionConfig())
	if u, ok := errors.AsType[*assemble.AmbiguousClusterError](err); ok {
		return nil, o.ambiguousClusterError(u)
	}
	if err != nil {
		return s, err
	}
	if s.IsLive() || o.History.IsArgument { // today's history says nothing about a stored snapshot
		s.AddMoves = o.History.AddMoves
		s.Request.TimedGroups = o.History.GroupsToDate
	}
	o.noteUnknownAliases(s)
	o.rememberKubernetesScope(ctx, s)
	o.AssignedClientFiles = s.ClientFiles()
	s.RecordArguments(o.argsForFixes(), o.implied.files)
	return s, nil
}
