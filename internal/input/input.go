// Package input detects the type of each input file by its content and loads it: MirrorMaker 2 configurations, snapshots, logs and pasted
// Kafka CLI output. It also parses addresses, flow names and versions. It reads resources from Kubernetes, but never connects to Kafka.
package input

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// Options specifies the files to load and how to interpret them. Values are unparsed user input.
type Options struct {
	Files           []string // paths, optionally as CLUSTER:FILE; "-" is Stdin; kmm2/NAME is a resource in Kubernetes
	Stdin           io.Reader
	Flows           []string // a:b or a->b; empty for all enabled flows
	MM2Version      string
	AddressMappings []string // --resolve values: ADVERTISED_HOST:PORT=ACTUAL_HOST:PORT
	Offline         bool     // contact no Kafka cluster, and treat unrecognised files as pasted CLI output
	Kubernetes      KubernetesOptions
}

type LoadedFiles struct {
	Snapshot     *snapshot.Snapshot
	Deployment   *conf.Deployment          // from an mm2.properties
	MainFileName string                    // name of the configuration or snapshot file, for error messages
	Connectors   []collect.MirrorConnector // from connector JSON or Terraform
	Strimzi      []*conf.Deployment        // from KafkaMirrorMaker2 resources; merged into Deployment after loading
	Resources    []*kube.Resource          // the KafkaMirrorMaker2 resources that were given as kmm2/NAME
	MM2Version   string
	Version      mm2.Version // the parsed form of MM2Version; zero unless that names one Apache Kafka release or minor version
	Flows        []string    // --flow, as a->b
	AddressMap   map[string]string
	Pasted       []assemble.LabeledFile // logs, Kafka CLI output and saved Connect REST responses
	unrecognized []loader.File
	Configs      []loader.File // every configuration file, for the lint rules
	Workers      []loader.File // Connect worker files; also in Configs

	ReturnResources   []ReturnResource
	returnDeployments []*conf.Deployment // of those that are not in Resources

	ConfiguredByPaste          bool // the configuration was embedded in pasted CLI output or logs
	offline                    bool
	connectorConfigs           []conf.Connector // the source of Connectors
	worker                     *loader.Worker   // the last of Workers
	sourceAlias, sourceContext string           // the cluster that --source-context applies to, and its value
}

// Load reads the files. It returns as soon as ctx is cancelled, even if a file is a pipe that nobody writes to.
func Load(ctx context.Context, o Options) (*LoadedFiles, error) {
	resources, err := o.Kubernetes.ReadResources(ctx, o.Files)
	if err != nil {
		return nil, err
	}
	returns := FindReturnResources(ctx, resources)
	var l *LoadedFiles
	if stopped := RunOrAbandon(ctx, func() { l, err = o.load(resources, returns) }); stopped != nil {
		return nil, stopped
	}
	return l, err
}

func (o *Options) load(resources []*kube.Resource, returns []ReturnResource) (*LoadedFiles, error) {
	l := &LoadedFiles{Resources: resources, ReturnResources: returns, offline: o.Offline, AddressMap: map[string]string{}}
	var err error
	if l.Version, err = ParseMM2Version(o.MM2Version); err != nil {
		return nil, err
	}
	l.MM2Version = strings.TrimSpace(o.MM2Version)
	if slices.ContainsFunc(o.Files, isAddressWithPassword) {
		return nil, problem.Usagef("expected a file, but got an address with a password; specify a Connect worker with --connect-url, " +
			"or a cluster with --source or --target HOST:PORT and its credentials with --source-config or --target-config")
	}
	for _, f := range o.Flows {
		name, err := ParseFlowFlag(f)
		if err != nil {
			return nil, err
		}
		l.Flows = append(l.Flows, name)
	}
	for _, r := range o.AddressMappings {
		from, to, ok := strings.Cut(r, "=")
		if !ok || checkHostPort(from) != nil || checkHostPort(to) != nil {
			return nil, problem.Usagef("--resolve %s: must be HOST:PORT=HOST:PORT", r)
		}
		l.AddressMap[from] = to
	}
	for _, name := range o.Files {
		if kube.IsReference(name) {
			continue
		}
		if err := l.addFile(name, o.Stdin); err != nil {
			return nil, err
		}
	}
	if err := l.addResources(); err != nil {
		return nil, err
	}
	if err := l.resolveRemainingFiles(); err != nil {
		return nil, err
	}
	return l, l.assignSourceContext(o.Kubernetes.SourceContext)
}

// ParseMM2Version parses --mm2-version into one Apache Kafka release, which determines settings and topic names. If a
// vendor's version may correspond to several releases, it returns the lowest. The diagnostic checks do not use this
// result: they consider all of those releases.
func ParseMM2Version(text string) (mm2.Version, error) {
	if text == "" {
		return mm2.Version{}, nil
	}
	b, err := mm2.ParseVendorBuild(text)
	switch v, exact := b.ExactApacheRelease(); {
	case err != nil:
		return v, problem.Usagef("--mm2-version %s: %v", text, err)
	case exact && v.WasNeverReleased():
		return v, problem.Usagef("--mm2-version %s: this version was never released; the name of connect-mirror-*.jar shows the correct one", text)
	}
	return mm2.LowestApacheReleaseOf(text), nil
}

func (l *LoadedFiles) addFile(arg string, stdin io.Reader) error {
	tag, name := SplitClusterPrefix(arg)
	in := stdin
	if name != "-" {
		fi, err := os.Stat(name)
		if err == nil && fi.IsDir() {
			return problem.Usagef("%s: is a directory; specify a file", name)
		}
		f, err := os.Open(name)
		if err != nil {
			if IsHostPortList(name) {
				return problem.Usagef("%s is an address; specify both clusters: --source %s --target HOST:PORT", name, name)
			}
			return problem.Usagef("%v; specify a readable mm2.properties, snapshot, log or other input", err)
		}
		defer f.Close()
		in = f
	}
	start, r := limit.Peek(in)
	head := textfile.Decode(start)
	switch {
	case snapshotfile.IsSnapshotFile(head), snapshotfile.IsTarGz(head):
		return l.addSnapshot(name, r)
	case isLog(head):
		log, err := logs.ReadLog(name, textfile.NewReader(r)) // streamed, as logs can be large
		// With --offline, a file that is not a usable log gets a note instead of an error.
		if foreign, is := errors.AsType[*logs.Error](err); is && foreign.Err == nil && l.offline {
			t := &paste.ParsedFile{InputFile: snapshot.InputFile{File: name, IgnoredLines: foreign.Lines}}
			t.AddNote(1, "not used: "+foreign.Why)
			l.Pasted = append(l.Pasted, assemble.LabeledFile{ParsedFile: t})
			return nil
		}
		if err != nil {
			return problem.Wrap(problem.Usage, err)
		}
		l.Pasted = append(l.Pasted, labeledFileFromLog(log))
		return nil
	}
	size := limit.Configuration
	if snapshotfile.IsJSONObject(head) { // may be a snapshot whose identifying keys are not at the start of the file
		size = limit.Snapshot
	}
	b, err := size.ReadAll(name, r)
	if err != nil {
		return ReadError(err, "specify a readable mm2.properties, snapshot, log or other input")
	}
	file := loader.NewFile(name, b)
	if snapshotfile.IsSnapshotFile(file.Bytes) {
		return l.addSnapshot(name, limit.WithSize(bytes.NewReader(b), int64(len(b))))
	}
	if err := limit.Configuration.Check(name, int64(len(b))); err != nil {
		return problem.Wrap(problem.Usage, err)
	}
	return l.addText(tag, file)
}

func isLog(head []byte) bool { return logs.IsLog(head) && !paste.IsPastedOutput(head) }

// IsLogFile reports whether Load would take a file for a log. It leaves a pipe unread.
func IsLogFile(name string) bool {
	if !CanBeReadAgain(name) {
		return false
	}
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	head, _ := limit.Peek(textfile.NewReader(f))
	return isLog(head) && !snapshotfile.IsSnapshotFile(head) && !snapshotfile.IsTarGz(head)
}

// ReadError returns the usage error for a failed read. It appends advice, unless err reports an exceeded size limit and
// already includes advice.
func ReadError(err error, advice string) error {
	if tooLarge, is := errors.AsType[*limit.Error](err); is && tooLarge.Limit.Advice != "" {
		return problem.Wrap(problem.Usage, err)
	}
	return problem.Usagef("%v; %s", err, advice)
}

func (l *LoadedFiles) addSnapshot(name string, r io.Reader) (err error) {
	if l.Snapshot != nil || l.Deployment != nil || len(l.Strimzi) > 0 {
		return problem.Usagef("%s: only one configuration or snapshot can be diagnosed at a time", name)
	}
	if l.Snapshot, err = snapshotfile.ReadJSONOrArchive(name, r); err != nil {
		return problem.Wrap(problem.Usage, err)
	}
	l.MainFileName = name
	return nil
}

var (
	// workerStatusPattern recognizes connector status from Connect, Strimzi or MSK Connect. propertiesPattern recognizes an mm2.properties.
	workerStatusPattern = lazy.MustCompile(`\b(?:worker_id|kafka_cluster_id|connectorState|task\.assigned\.groups)\b|"offsets"\s*:|\b[Ss]tate"?: *"?[A-Z]{6}`)
	propertiesPattern   = lazy.MustCompile(`(?m)^\W*(?:clusters\s*[=:]|\S*bootstrap\.servers)`)
	// settingPattern recognizes a file whose first line, apart from comments, is a setting rather than a sentence.
	settingPattern = lazy.MustCompile(`^(?:\s*[#!].*\n)*\s*(?:[\w.>-]+\s*=|\w+(?:\.[\w>-]+)+\s*:)`)
)

// addText classifies a text file by content as a configuration, saved worker status or pasted text, and adds it.
func (l *LoadedFiles) addText(tag string, f loader.File) error {
	name, b := f.Name, f.Bytes
	kind := confdoc.DetectFormat(b)
	isTree := kind == confdoc.FormatJSON || kind == confdoc.FormatYAML
	isPasted := tag != "" || paste.IsPastedOutput(b[:min(len(b), limit.HeadBytes)])
	switch {
	case isTree && configuresConnectors(b):
		if workerStatusPattern.Match(b) {
			l.Pasted = append(l.Pasted, workerStatusFile(name, b))
		}
		return l.addConfiguration(f)
	case !isPasted && loader.IsTerraformConfig(b):
		return l.addConfiguration(f)
	case isPasted, workerStatusPattern.Match(b), logs.IsLog(b):
		l.addPaste(tag, name, b)
	case kind == confdoc.FormatProperties && propertiesPattern.Match(b):
		return l.addConfiguration(f)
	default:
		l.unrecognized = append(l.unrecognized, f)
	}
	return nil
}

// resolveRemainingFiles decides whether each file whose type was not recognized is pasted text or a configuration. It
// is pasted text if the user also gave Kafka CLI output (with --offline, any pasted text), if it contains log lines, or
// if it is prose that comes with a configuration, a snapshot or --offline. The function then extracts configurations
// embedded in pasted text and merges the Strimzi resources.
func (l *LoadedFiles) resolveRemainingFiles() error {
	texts := make([]*paste.ParsedFile, len(l.unrecognized))
	hasText := len(l.Pasted) > 0
	for i, f := range l.unrecognized {
		texts[i] = paste.ParseFile(f.Name, f.Bytes)
		hasText = hasText || texts[i].Log != nil
	}
	isTicket := l.HasKafkaToolOutput() || l.offline && hasText
	isConfigured := l.HasConfiguration() || l.Snapshot != nil
	for i, f := range l.unrecognized {
		text := texts[i]
		isProse := confdoc.DetectFormat(f.Bytes) != confdoc.FormatJSON && len(text.Documents) == 0 && !settingPattern.Match(f.Bytes)
		if isTicket || isProse && (isConfigured || l.offline) || text.Log != nil {
			l.Pasted = append(l.Pasted, assemble.LabeledFile{ParsedFile: text})
		} else if err := l.addConfiguration(f); err != nil {
			return err
		}
	}
	l.configureFromPastes()
	return l.mergeStrimzi()
}
