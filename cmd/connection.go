package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/assemble"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type connectionFlags struct{ session.Config }

type commonOptions struct {
	connectionFlags
	Output  []string
	Verbose bool
	Quiet   bool

	isFailback bool // --flow may name a flow that no longer runs

	streams *term.Streams
	now     func() time.Time
	sleep   func(context.Context, time.Duration) error
}

func newCommonOptions(s *term.Streams) commonOptions {
	return commonOptions{streams: s, now: time.Now, sleep: session.Sleep}
}

const defaultTimeout = 60 * time.Second

const singleFlowUsage = "; this command takes one flow, so specify it if there are several"

func (cf *connectionFlags) flags(c *cobra.Command) {
	f := c.Flags()
	f.StringArrayVar(&cf.Source, "source", nil, "source cluster: [ALIAS=]HOST:PORT, repeatable")
	f.StringArrayVar(&cf.Target, "target", nil, "target cluster: [ALIAS=]HOST:PORT, repeatable")
	f.StringVar(&cf.SourceConfig, "source-config", "", "Kafka client properties file for the source, like --command-config in Kafka's tools")
	f.StringVar(&cf.TargetConfig, "target-config", "", "Kafka client properties file for the target")
	f.StringArrayVar(&cf.Flows, "flow", nil, "flow a:b (or 'a->b'), repeatable; default: all enabled flows")
	f.StringArrayVar(&cf.Groups, "group", nil, "group name, glob, or /java regex/; repeatable")
	f.StringArrayVar(&cf.Topics, "topic", nil, "source topic name, glob, or /java regex/; repeatable")
	f.StringVar(&cf.MM2Version, "mm2-version", "", "MirrorMaker 2 version: 3.9.1, a vendor build (7.6.1-ccs, 3.7.0.redhat-00007), or an image (strimzi/kafka:0.45.0-kafka-3.9.0)")
	f.DurationVar(&cf.Timeout, "timeout", defaultTimeout, "give up after this long without progress")
	f.DurationVar(&cf.Deadline, "deadline", 0, "stop reading after this long and report what was read so far; default: no limit while there is progress")
	f.StringArrayVar(&cf.ConnectURL, "connect-url", nil, "REST URL of a Connect worker that runs MirrorMaker 2: http[s]://[USER:PASSWORD@]HOST:8083; repeatable, tried in order")
	f.StringVar(&cf.ConnectTLSFile, "connect-config", "", "TLS properties file for the Connect workers: ssl.truststore.*, ssl.keystore.*, ssl.endpoint.identification.algorithm")
	f.StringArrayVar(&cf.AddressMappings, "resolve", nil, "HOST:PORT=HOST:PORT: connect to the second address when brokers advertise the first; repeatable")
	kubernetesFlags(c, &cf.Kubernetes)
	sourceContextFlag(c, &cf.Kubernetes)
	secretFlags(c, &cf.Secrets)
}

func (o *commonOptions) sessionConfig() session.Config {
	c := o.Config
	c.Stdin, c.Tool, c.Now, c.Progress = o.streams.In, "mm2doctor "+version, o.now, progressReporter(o.streams, o.Quiet)
	c.Linter = diagnose.Linter{}
	c.Note = func(text string) { fmt.Fprintln(o.streams.Err, "note: "+text) }
	return c
}

func (o *commonOptions) connect(ctx context.Context) (*session.Session, error) {
	warnIfVersionIsNewer(o.streams.Err, "--mm2-version", o.MM2Version)
	open := session.Open
	if o.isFailback {
		open = session.OpenForFailback
	}
	s, err := open(ctx, o.sessionConfig())
	if u, ok := errors.AsType[*assemble.AmbiguousClusterError](err); ok {
		return nil, o.ambiguousClusterError(u)
	}
	if err == nil {
		o.noteKubernetes(ctx, s)
	}
	return s, err
}

// ambiguousClusterError builds the usage error for pasted tool output that could come from either cluster. It suggests a command line for
// each possibility.
func (o *connectionFlags) ambiguousClusterError(u *assemble.AmbiguousClusterError) error {
	line := func(change func(*connectionFlags)) string {
		cf := *o
		cf.Files = slices.Clone(cf.Files)
		change(&cf)
		args := appendFlag(append([]string{"mm2doctor", "diagnose", "--offline"}, cf.connectionArgs()...), "--flow", o.Flows...)
		return "\n  " + shellLine(appendFlag(appendFlag(args, "--group", o.Groups...), "--topic", o.Topics...))
	}
	text := u.Error() + ". Run the command that applies:"
	if at := u.Addresses; len(at) == 2 && input.IsHostPortList(at[0]) && input.IsHostPortList(at[1]) && len(o.Source)+len(o.Target) == 0 {
		text += line(func(cf *connectionFlags) { cf.Source, cf.Target = at[:1], at[1:] })
		return usageError("%s", text+line(func(cf *connectionFlags) { cf.Source, cf.Target = at[1:], at[:1] }))
	}
	at := slices.IndexFunc(o.Files, func(arg string) bool { _, name := input.SplitClusterPrefix(arg); return name == u.File })
	for _, tag := range u.ValidLabels {
		text += line(func(cf *connectionFlags) { cf.Files[at] = tag + ":" + u.File })
	}
	if u.MultipleOutputs {
		text += fmt.Sprintf("\nIf the file contains output from both clusters, add a line %q or %q above each output instead.", u.ValidLabels[0]+":", u.ValidLabels[1]+":")
	}
	return usageError("%s", text)
}
