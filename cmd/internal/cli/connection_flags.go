package cli

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/pod"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// ConnectionFlags holds the flags that locate the clusters, give the credentials, and select flows, groups and topics.
type ConnectionFlags struct {
	session.Config
	// Settings names the settings file. It is empty for the default.
	Settings string
	// Pod is set by LoadDeployment, and zero outside the Helm chart's pod.
	Pod pod.Pod

	readRate cmdline.Rate
	implied  impliedInputs
	command  *cobra.Command // that has the flags; may be nil
}

// DefaultTimeout is the default of --timeout: how long a command waits without progress.
const DefaultTimeout = 60 * time.Second

// silenceLimit applies unless --timeout is given. In a disaster, nobody should wait a minute for each command.
const silenceLimit = 8 * time.Second

func (cf *ConnectionFlags) isTimeoutGiven() bool {
	return cf.command != nil && cf.command.Flags().Changed("timeout")
}

// SingleFlowUsage is the help of --flow in the commands that work on one flow only.
const SingleFlowUsage = "the flow, as a:b (or 'a->b'); needed if there are several"

// AddConnectionFlags adds the connection flags to a command, apart from the omitted ones.
func (cf *ConnectionFlags) AddConnectionFlags(c *cobra.Command, omitted ...string) {
	cf.command = c
	slices.Concat(cf.accessFlags(), cf.selectionFlags()).Without(omitted...).AddTo(c)
	c.Flags().DurationVar(&cf.Deadline, "deadline", 0,
		"stop reading after this long and report what was read so far; default: no limit while there is progress")
}

// AddInputFlags adds the flags that name a command's inputs, for a command that reads no groups or topics.
func (cf *ConnectionFlags) AddInputFlags(c *cobra.Command) {
	cf.command = c
	slices.Concat(cf.accessFlags(), cf.selectionFlags().Only("flow")).AddTo(c)
}

// AddAccessFlags adds only the flags that say where the clusters are and how to log in.
func (cf *ConnectionFlags) AddAccessFlags(c *cobra.Command) {
	cf.command = c
	cf.accessFlags().AddTo(c)
}

// accessFlags declares the flags that say where the clusters are and how to log in.
func (cf *ConnectionFlags) accessFlags() cmdline.FlagTable {
	clusters := cmdline.FlagTable{
		{
			Name:  "source",
			Value: cmdline.ListValue(&cf.Source),
			Usage: "source cluster: [ALIAS=]HOST:PORT, repeatable",
		},
		{
			Name:  "target",
			Value: cmdline.ListValue(&cf.Target),
			Usage: "target cluster: [ALIAS=]HOST:PORT, repeatable",
		},
		{
			Name:  "source-config",
			Value: cmdline.StringValue(&cf.SourceConfig, ""),
			Usage: "Kafka client properties file for the source, like --command-config in Kafka's tools",
		},
		{
			Name:  "target-config",
			Value: cmdline.StringValue(&cf.TargetConfig, ""),
			Usage: "Kafka client properties file for the target",
		},
		{
			Name:  "connect-url",
			Value: cmdline.URLListValue(&cf.ConnectURL),
			Usage: "REST URL of a Connect worker that runs MirrorMaker 2: http[s]://[USER:PASSWORD@]HOST:8083; " +
				"repeatable, for further workers and further Connect clusters",
		},
		{
			Name:  "connect-config",
			Value: cmdline.StringValue(&cf.ConnectTLSFile, ""),
			Usage: "TLS properties file for the Connect workers: ssl.truststore.*, ssl.keystore.*, " +
				"ssl.endpoint.identification.algorithm",
		},
		{
			Name:  "resolve",
			Value: cmdline.ListValue(&cf.AddressMappings),
			Usage: "HOST:PORT=HOST:PORT: connect to the second address when brokers advertise the first; repeatable",
		},
		{
			Name:  "mm2-version",
			Value: cmdline.StringValue(&cf.MM2Version, ""),
			Usage: "MirrorMaker 2 version: 3.9.1, a vendor build (7.6.1-ccs, 3.7.0.redhat-00007), " +
				"or an image (strimzi/kafka:0.45.0-kafka-3.9.0)",
		},
	}
	timeout := cmdline.FlagTable{{
		Name:  "timeout",
		Value: cmdline.DurationValue(&cf.Timeout, DefaultTimeout),
		Usage: "give up after this long without progress",
	}}
	return slices.Concat(KubernetesFlags(&cf.Kubernetes), clusters, secretFlags(&cf.Secrets), timeout, cf.SettingsFlag())
}

// SettingsFlag declares --settings.
func (cf *ConnectionFlags) SettingsFlag() cmdline.FlagTable {
	return cmdline.FlagTable{{
		Name:  "settings",
		Value: cmdline.StringValue(&cf.Settings, ""),
		Usage: "file that names the inputs, client files, homes and accepted findings (default: " + SettingsFile + " if it exists)",
	}}
}

// AddSettingsFlag is for a command that reads no cluster.
func (cf *ConnectionFlags) AddSettingsFlag(c *cobra.Command) {
	cf.command = c
	cf.SettingsFlag().AddTo(c)
}

// SettingsPath returns the path of the settings file, which need not exist.
func (cf *ConnectionFlags) SettingsPath() string { return cmp.Or(cf.Settings, SettingsFile) }

func (cf *ConnectionFlags) selectionFlags() cmdline.FlagTable {
	return cmdline.FlagTable{
		{
			Name:  "flow",
			Value: cmdline.ListValue(&cf.Flows),
			Usage: "flow a:b (or 'a->b'), repeatable; default: all enabled flows",
		},
		{
			Name:  "group",
			Value: cmdline.ListValue(&cf.Groups),
			Usage: "group name, glob, or /java regex/; repeatable",
		},
		{
			Name:  "topic",
			Value: cmdline.ListValue(&cf.Topics),
			Usage: "source topic name, glob, or /java regex/; repeatable",
		},
	}
}

// InputFiles returns the files that the connection flags and arguments name, followed by more. No output may overwrite
// them.
func (cf *ConnectionFlags) InputFiles(more ...string) []string {
	byFlag := []string{cf.SourceConfig, cf.TargetConfig, cf.ConnectTLSFile, cf.SettingsPath()}
	return slices.Concat(cf.Files, byFlag, slices.Sorted(maps.Values(cf.ClientFiles)), more)
}
