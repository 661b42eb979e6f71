package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/pod"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// podService is the watch or follow that runs in the same pod as this command. Its arguments are the command's defaults.
type podService struct {
	files       []string
	connectURLs []secret.URL
	stateFile   string
	historyDir  string // empty unless it is among the arguments
	settings    string
	flags       map[string][]string // the values of inheritedFlags
}

// inheritedFlags mean the same for every flow. --source-config and its like do not, and could send a login to the other cluster.
var inheritedFlags = []string{
	"connect-config", "resolve", "mm2-version", "resolve-secrets", "secrets-dir", "aws-credentials", "aws-instance-metadata",
}

// readPodService returns the zero value outside the chart's pod.
func (o *CommonOptions) readPodService() (s podService) {
	if !o.Pod.Exists() || o.command == nil {
		return s
	}
	command, args, err := o.command.Root().Find(o.Pod.ServiceArgs)
	if err != nil || !isService(command) {
		return s
	}
	s.flags = map[string][]string{}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.AddFlagSet(command.Flags())
	if flags.ParseAll(args, s.takeFlag) != nil { // the service itself reports that
		return podService{}
	}
	for _, arg := range flags.Args() {
		if store, isStore := history.StoreAt(arg); isStore || mayBecomeHistory(arg) {
			s.historyDir = store.Dir
		} else if mayNameClusters(arg) {
			s.files = append(s.files, arg)
		}
	}
	return s
}

func (s *podService) takeFlag(flag *pflag.Flag, value string) error {
	switch name := flag.Name; {
	case name == "connect-url":
		s.connectURLs = append(s.connectURLs, secret.ParseURL(value))
	case name == "state", name == "state-out":
		s.stateFile = value
	case name == "settings":
		s.settings = value
	case slices.Contains(inheritedFlags, name):
		s.flags[name] = append(s.flags[name], value)
	}
	return nil
}

func (s *podService) inputs() inputSet { return newInputSet(s.files, s.connectURLs) }

// joinPodService gives a command on the service's deployment the same workers, credentials, state file and history.
// hasDefaultInputs is set if a command without arguments gets the service's inputs.
func (o *CommonOptions) joinPodService(s podService, hasDefaultInputs bool) {
	if len(o.ConnectURL) == 0 {
		o.ConnectURL = s.connectURLs
	}
	if hasDefaultInputs && o.namedInputs().equals(s.inputs()) && len(o.Source)+len(o.Target) == 0 {
		o.implied.isSet, o.implied.files = true, o.configurationFiles()
	}
	for name, values := range s.flags {
		o.inheritFlag(name, values)
	}
	if s.stateFile != "" && !isService(o.command) { // the file has one writer
		o.configuredStateFile, o.implied.stateFileOrigin = s.stateFile, "this pod"
	}
	if s.historyDir != "" {
		o.setDefaultHistory(s.historyDir)
	}
}

func (o *CommonOptions) inheritFlag(name string, values []string) {
	flag := o.command.Flags().Lookup(name)
	if flag == nil || flag.Changed && !slices.Equal(values, []string{flag.Value.String()}) {
		return
	}
	for _, value := range values {
		_ = flag.Value.Set(value) // the service runs with it
	}
	o.implied.flags = append(o.implied.flags, name)
}

// WritablePath returns where to write a file that the operator has named. The pod's working directory is read-only, so a
// bare name there means the history's directory, from which files can be fetched.
func (o *CommonOptions) WritablePath(name string) string {
	if isBare := name != "-" && filepath.Base(name) == name; !isBare || o.Pod.DataDir == "" {
		return name
	}
	_ = disk.MkdirAll(o.History.Store.Dir) // writing the file reports a failure
	return filepath.Join(o.History.Store.Dir, name)
}

// Fetcher returns what brings files out of the chart's pod.
func (o *CommonOptions) Fetcher() pod.Fetcher {
	return pod.Fetcher{Pod: o.Pod, HistoryDir: o.History.Store.ConfiguredDir, Time: o.Now()}
}

// SayHowToFetch follows the message that a file was written. It prints nothing outside the chart's pod.
func (o *CommonOptions) SayHowToFetch(path string) {
	if o.Pod.Exists() {
		fmt.Fprintf(o.Streams.Err, "To fetch it, run this outside the pod:\n%s\n", o.Fetcher().Fetch(path))
	}
}
