package followcmd

import (
	"context"
	"io"
	"net"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// flowOpener creates the followers. That writes nothing, neither to Kafka nor to the state file.
type flowOpener struct {
	config follow.Config
	saved  statefile.Flows
}

type openedFlows struct {
	session *session.Session
	flows   []followedFlow
}

func (f *openedFlows) close() {
	for _, flow := range f.flows {
		flow.session.Close()
	}
	f.session.Close()
}

// open reads the configuration, the clusters and the history.
func (p flowOpener) open(ctx context.Context, o *planning.Options) (*openedFlows, error) {
	s, err := o.Connect(ctx)
	if err != nil {
		return nil, err
	}
	opened := &openedFlows{session: s}
	for _, own := range operations.SessionsByFlow(s) {
		opened.flows = append(opened.flows, followedFlow{session: own})
	}
	if err := p.addFollowers(ctx, o, opened.flows); err != nil {
		opened.close()
		return nil, err
	}
	return opened, nil
}

func (p flowOpener) addFollowers(ctx context.Context, o *planning.Options, flows []followedFlow) (err error) {
	p.config.IsOneOfSeveral = len(flows) > 1
	if p.config.IsOneOfSeveral && (len(o.GroupMap)+len(o.TopicMap) > 0 || o.MatchesByContent()) {
		return problem.Usagef("--group-map, --topic-map, --by-content and --match describe one flow, but there are %d; add --flow", len(flows))
	}
	for i := range flows {
		f := &flows[i]
		if f.follower, f.name, err = o.NewFollower(ctx, f.session, p.config, p.saved); err != nil {
			return o.OfferFailover(f.session, err)
		}
		f.from, f.to = f.follower.Clusters()
	}
	return nil
}

// try returns what keeps follow from starting after an outage. It does not repeat the notes of the first attempt.
func (p flowOpener) try(ctx context.Context, o planning.Options) error {
	silent := *o.Streams
	silent.Err = io.Discard
	o.Streams, o.Quiet = &silent, true
	opened, err := p.open(ctx, &o)
	if err != nil {
		return err
	}
	opened.close()
	if _, err := o.History.Store.Waves(); err != nil {
		return problem.Errorf(problem.Incomplete, "the history cannot be read, and groups may have failed over during the outage: %v", err)
	}
	return nil
}

// openWhenReachable keeps a service alive during an outage, when its pod is the way to the state file. It returns neither
// flows nor an error if follow is stopped meanwhile.
func (o *followOptions) openWhenReachable(ctx context.Context, opener flowOpener) (*openedFlows, error) {
	given := o.Options
	for {
		opened, err := opener.open(ctx, &o.Options)
		if !isOutage(err) || !o.canWait() {
			return opened, err
		}
		o.Options = given // a session that reached only one cluster may have assigned the client files to other aliases
		if err := o.awaitEndOfOutage(ctx, opener, err); err != nil || ctx.Err() != nil {
			return nil, err
		}
	}
}

// isOutage is false for a mistake in the input, which includes wrong credentials and missing ACLs.
func isOutage(err error) bool {
	return session.IsTransient(err) && operations.ToCodedError(err).Code == codes.ClusterUnreachable
}

// canWait reports whether follow runs unattended, and can read its input again.
func (o *followOptions) canWait() bool {
	isPipe := func(name string) bool {
		info, err := os.Stat(name)
		return name == "-" || err == nil && info.Mode()&os.ModeNamedPipe != 0
	}
	isService := !o.Once && (o.Yes || o.DryRun)
	return isService && !slices.ContainsFunc(o.InputFiles(), isPipe)
}

// awaitEndOfOutage logs the outage like a failed round. The metrics name no flow, since the flows may be unknown.
func (o *followOptions) awaitEndOfOutage(ctx context.Context, opener flowOpener, outage error) error {
	o.Streams.EndProgress()
	cli.IgnoreClosedPipe()
	monitor := &follow.Monitor{Interval: o.Interval, Now: o.Now}
	server := &watch.Server{Health: monitor.Health, WriteOwnMetrics: func(w io.Writer) {
		follow.Monitors{monitor}.WriteMetrics(w)
		_ = render.WriteMetrics(w, &finding.Report{}, nil) // fails only if the HTTP client has gone
	}}
	stop, err := diagnosing.Serve(o.Listen, server, func(addr net.Addr) { o.logf("%s", diagnosing.DescribePaths(server, addr)) })
	if err != nil {
		return err
	}
	defer stop()
	log := o.newEventLog(term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.Streams.Out)))
	for isOutage(outage) && ctx.Err() == nil {
		log.WriteReport(&follow.Report{StartedAt: o.Now(), DryRun: o.DryRun, Err: outage})
		if o.Sleep(ctx, roundsPerConfigurationCheck*o.Interval) == nil {
			outage = opener.try(ctx, o.Options)
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return outage
}
