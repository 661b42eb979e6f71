package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"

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

// flags adds the connection flags to a command.
func (cf *connectionFlags) flags(c *cobra.Command) {
	slices.Concat(cf.accessFlags(), cf.selectionFlags()).addTo(c)
	c.Flags().DurationVar(&cf.Deadline, "deadline", 0,
		"stop reading after this long and report what was read so far; default: no limit while there is progress")
}

// connectionArgs returns the arguments with which a suggested command reaches the same clusters.
func (cf *connectionFlags) connectionArgs() []string {
	return slices.Concat(cf.Files, cf.accessFlags().args())
}

// selectionArgs returns the arguments with which a suggested command selects the same flows, groups and topics.
func (cf *connectionFlags) selectionArgs() []string {
	return cf.selectionFlags().args()
}

// accessFlags declares the flags that say where the clusters are and how to log in.
func (cf *connectionFlags) accessFlags() flagTable {
	clusters := flagTable{
		{
			name:  "source",
			value: listValue(&cf.Source),
			usage: "source cluster: [ALIAS=]HOST:PORT, repeatable",
		},
		{
			name:  "target",
			value: listValue(&cf.Target),
			usage: "target cluster: [ALIAS=]HOST:PORT, repeatable",
		},
		{
			name:  "source-config",
			value: stringValue(&cf.SourceConfig, ""),
			usage: "Kafka client properties file for the source, like --command-config in Kafka's tools",
		},
		{
			name:  "target-config",
			value: stringValue(&cf.TargetConfig, ""),
			usage: "Kafka client properties file for the target",
		},
		{
			name:  "connect-url",
			value: listValue(&cf.ConnectURL),
			usage: "REST URL of a Connect worker that runs MirrorMaker 2: http[s]://[USER:PASSWORD@]HOST:8083; " +
				"repeatable, tried in order",
		},
		{
			name:  "connect-config",
			value: stringValue(&cf.ConnectTLSFile, ""),
			usage: "TLS properties file for the Connect workers: ssl.truststore.*, ssl.keystore.*, " +
				"ssl.endpoint.identification.algorithm",
		},
		{
			name:  "resolve",
			value: listValue(&cf.AddressMappings),
			usage: "HOST:PORT=HOST:PORT: connect to the second address when brokers advertise the first; repeatable",
		},
		{
			name:  "mm2-version",
			value: stringValue(&cf.MM2Version, ""),
			usage: "MirrorMaker 2 version: 3.9.1, a vendor build (7.6.1-ccs, 3.7.0.redhat-00007), " +
				"or an image (strimzi/kafka:0.45.0-kafka-3.9.0)",
		},
	}
	timeout := flagTable{{
		name:  "timeout",
		value: durationValue(&cf.Timeout, defaultTimeout),
		usage: "give up after this long without progress",
	}}
	return slices.Concat(kubernetesFlags(&cf.Kubernetes), clusters, secretFlags(&cf.Secrets), timeout)
}

func (cf *connectionFlags) selectionFlags() flagTable {
	return flagTable{
		{
			name:  "flow",
			value: listValue(&cf.Flows),
			usage: "flow a:b (or 'a->b'), repeatable; default: all enabled flows",
		},
		{
			name:  "group",
			value: listValue(&cf.Groups),
			usage: "group name, glob, or /java regex/; repeatable",
		},
		{
			name:  "topic",
			value: listValue(&cf.Topics),
			usage: "source topic name, glob, or /java regex/; repeatable",
		},
	}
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
		command := []string{"mm2doctor", "diagnose", "--offline"}
		return "\n  " + shellLine(slices.Concat(command, cf.connectionArgs(), cf.selectionArgs()))
	}
	text := u.Error() + ". Run the command that applies:"
	if at := u.Addresses; len(at) == 2 && input.IsHostPortList(at[0]) && input.IsHostPortList(at[1]) && len(o.Source)+len(o.Target) == 0 {
		text += line(func(cf *connectionFlags) { cf.Source, cf.Target = at[:1], at[1:] })
		return problem.Usagef("%s", text+line(func(cf *connectionFlags) { cf.Source, cf.Target = at[1:], at[:1] }))
	}
	at := slices.IndexFunc(o.Files, func(arg string) bool { _, name := input.SplitClusterPrefix(arg); return name == u.File })
	for _, tag := range u.ValidLabels {
		text += line(func(cf *connectionFlags) { cf.Files[at] = tag + ":" + u.File })
	}
	if u.MultipleOutputs {
		text += fmt.Sprintf("\nIf the file contains output from both clusters, add a line %q or %q above each output instead.", u.ValidLabels[0]+":", u.ValidLabels[1]+":")
	}
	return problem.Usagef("%s", text)
}
