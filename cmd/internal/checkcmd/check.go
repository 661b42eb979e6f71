// Package checkcmd implements mm2doctor check.
package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type checkOptions struct {
	*checkRun
	Files      []string
	MM2Version string
	Effective  bool
	SkipOthers bool
	UpgradeTo  string
	Kubernetes input.KubernetesOptions
}

func New(s *term.Streams) *cobra.Command {
	o := &checkOptions{checkRun: newCheckRun(s)}
	c := &cobra.Command{
		Use:   "check CONFIG...",
		Short: "Check MirrorMaker 2 configurations, offline",
		Long: `Parses MirrorMaker 2 configurations the way Java, Connect and the Strimzi operator do, and reports settings that do not
do what they appear to, with file and line. It never connects to Kafka.

CONFIG is one of:
  - an mm2.properties for dedicated mode
  - connector JSON (one connector, several, or a Connect REST API response)
  - Strimzi KafkaMirrorMaker2 or KafkaConnector resources (also multiple documents and kubectl lists)
  - a document that embeds one of these (a ConfigMap, an Ansible playbook, Terraform, a compose file whose script
    writes it)
  - the Connect worker's properties file, together with its connectors
  - a directory, in which all other files are skipped
  - kmm2/NAME, a KafkaMirrorMaker2 resource in Kubernetes, read with kubectl
  - a dash (-) for standard input

Pass related files together, so that the connectors of a flow can be compared. Config provider references,
${provider:key}, are not resolved. Unrendered template text is recognised and not checked.

If neither --mm2-version nor a resource gives the version, version-dependent rules assume 2.7 or later.`,
		Example: `  mm2doctor check mm2.properties
  mm2doctor check source.json checkpoint.json --mm2-version 3.9.1
  # on Strimzi 1.0 and later, write v1 instead of v1beta2:
  kubectl get kafkamirrormaker2s.v1beta2.kafka.strimzi.io -A -o yaml |
    mm2doctor check - --fail-on warning
  mm2doctor check mm2.properties --effective
  mm2doctor check mm2.properties --mm2-version 3.6.2 --upgrade-to 4.1.1`,
		RunE: func(c *cobra.Command, args []string) error {
			if o.Files = args; len(args) == 0 {
				if err := o.takeConfiguredInputs(); err != nil {
					return err
				}
			}
			return runCheck(c.Context(), o)
		},
	}
	o.addFlags(c)
	cli.KubernetesFlags(&o.Kubernetes).Only("namespace", "context").AddTo(c)
	f := c.Flags()
	f.StringVar(&o.MM2Version, "mm2-version", "",
		"MirrorMaker 2 version: 3.9.1, a vendor build (7.6.1-ccs, 3.7.0.redhat-00007), or an "+
			"image (strimzi/kafka:0.45.0-kafka-3.9.0)")
	f.BoolVar(&o.SkipOthers, "skip-others", false,
		"skip files that contain no MirrorMaker 2 configuration, as in a directory, "+
			"even if no other file is given")
	f.StringVar(&o.UpgradeTo, "upgrade-to",
		"", "show the effect of running the same files on this MirrorMaker 2 version: what breaks, "+
			"changed effective settings, and known bugs fixed and introduced; as text or json")
	f.BoolVar(&o.Effective, "effective", false,
		"print the effective settings of each flow, connector and worker, with their origin, instead "+
			"of findings; as text or json")
	cmdline.SetShortHelp(c, "fix", "fail-on", "mm2-version", "output", "verbose")
	return c
}

func runCheck(ctx context.Context, o *checkOptions) error {
	var err error
	opts := lint.Options{}
	if o.MM2Version != "" {
		if opts.Version, err = input.ParseMM2Version(o.MM2Version); err != nil {
			return err
		}
		if b, err := mm2.ParseVendorBuild(o.MM2Version); err == nil {
			opts.VersionRange = b.Range
		}
	}
	cli.WarnIfVersionIsNewer(o.streams.Err, "--mm2-version", o.MM2Version)
	settings, err := cli.ReadSettings(o.Settings)
	if err != nil {
		return err
	}
	if settings != nil {
		opts.Expect = cli.Expectations(settings, o.streams.Err)
		opts.Purposes = settings.Purposes
		opts.Moves = cli.MovesForExpectations(settings, o.streams)
	}
	files, err := o.readInterruptibly(ctx)
	if err != nil {
		return err
	}
	opts.SeparateFiles = foundScripts(files, o.Files)
	if o.UpgradeTo != "" {
		return o.reportUpgrade(files, opts)
	}
	if o.Effective {
		if o.Fix || o.Diff {
			return problem.Usagef("--effective only shows settings; omit --fix and --diff")
		}
		outs, err := output.Parse(o.Output, "text", "json")
		if err == nil {
			err = o.checkOutputPaths(files, outs)
		}
		if err != nil {
			return err
		}
		return o.printEffective(files, opts, outs)
	}
	texts := make([]fix.File, len(files))
	for i, f := range files {
		texts[i] = fix.File(f)
	}
	o.effectiveChanges = func(before, after []fix.File) []string {
		return lint.DiffEffectiveSettings(toLoaderFiles(before), toLoaderFiles(after), opts)
	}
	guard := func(f fix.File, edited []byte) bool { return lint.IsSafeEdit(loader.File(f), edited, opts) }
	return o.run(ctx, texts, func(texts []fix.File) []finding.Finding {
		return fix.AttachSafeEdits(texts, lint.Run(toLoaderFiles(texts), opts), guard)
	})
}

func toLoaderFiles(texts []fix.File) []loader.File {
	files := make([]loader.File, len(texts))
	for i, t := range texts {
		files[i] = loader.File(t)
	}
	return files
}

// readInterruptibly reads the input files but returns early on an interrupt, because reading a pipe can block forever.
func (o *checkOptions) readInterruptibly(ctx context.Context) ([]loader.File, error) {
	if at := slices.IndexFunc(o.Files, kube.IsReference); at >= 0 && o.Fix && !o.Diff {
		return nil, problem.Usagef("--fix: %s is in Kubernetes, where mm2doctor changes nothing; use --diff, or fix the file that it is "+
			"applied from", o.Files[at])
	}
	resources, err := o.Kubernetes.ReadResources(ctx, o.Files)
	if err != nil {
		return nil, err
	}
	var files []loader.File
	if stopped := input.RunOrAbandon(ctx, func() { files, err = o.read(resources) }); stopped != nil {
		return nil, stopped
	}
	for _, back := range input.FindReturnResources(ctx, resources) {
		if back.Resource != nil {
			files = append(files, loader.File{Name: back.Reference, Bytes: back.Resource.YAML})
		}
	}
	return files, err
}

// read returns the configurations that the arguments name, each once. resources holds the kmm2/NAME arguments, which
// were already read from Kubernetes.
func (o *checkOptions) read(resources []*kube.Resource) ([]loader.File, error) {
	if len(o.Files) == 0 {
		return nil, problem.Usagef("nothing to check: specify an mm2.properties, connector JSON, a KafkaMirrorMaker2 " +
			"resource, a directory, or - for standard input")
	}
	var files []loader.File
	var others []error
	seen := map[string]bool{}
	for _, name := range o.Files {
		var found []loader.File
		var err error
		if at := slices.IndexFunc(resources, func(r *kube.Resource) bool { return r.Reference == name }); at >= 0 {
			found = []loader.File{{Name: name, Bytes: resources[at].YAML}}
		} else if fi, serr := os.Stat(name); name != "-" && serr == nil && fi.IsDir() {
			if found, err = readConfigDir(name, o.streams.Err); err == nil && !o.SkipOthers &&
				!slices.ContainsFunc(found, func(f loader.File) bool { return loader.MentionsMM2Config(f.Bytes) }) {
				err = problem.Usagef("%s: the directory contains no MirrorMaker 2 configuration", name)
			}
		} else {
			found, err = o.readOne(name)
		}
		var other *notConfigError
		if errors.As(err, &other) {
			others = append(others, err)
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, f := range found {
			if clean := filepath.Clean(f.Name); !seen[clean] {
				seen[clean] = true
				files = append(files, f)
			}
		}
	}
	if len(files) == 0 && !o.SkipOthers {
		return nil, problem.Usagef("%v", others[0])
	}
	if !o.Quiet {
		for _, other := range others {
			fmt.Fprintf(o.streams.Err, "skipped: %v\n", other)
		}
	}
	if len(files) == 0 {
		if !o.Quiet {
			fmt.Fprintln(o.streams.Err, "nothing was checked: no file has a MirrorMaker 2 configuration")
		}
		return nil, nil
	}
	if !slices.ContainsFunc(files, func(f loader.File) bool { return !loader.IsConnectWorkerConfig(f.Bytes) }) {
		return nil, problem.Usagef("%s: a Connect worker configuration is checked together with its connectors; specify "+
			"their JSON as well", files[0].Name)
	}
	return files, nil
}

func (o *checkOptions) readOne(name string) ([]loader.File, error) {
	in := o.streams.In
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, problem.Usagef("%v; specify a readable MirrorMaker 2 configuration", err)
		}
		defer f.Close()
		in = f
	}
	b, err := limit.Configuration.ReadAll(name, in)
	if err != nil {
		return nil, input.ReadError(err, "specify a readable MirrorMaker 2 configuration")
	}
	if loader.HasOnlyUnreadableConnectors(b, isScript(name)) {
		return nil, &notConfigError{name: name, hasUnreadableConnector: true}
	}
	isOther := lint.IsParsableNonMM2File(b)
	if o.SkipOthers {
		isOther = !loader.MentionsMM2Config(b)
	}
	if isOther && !loader.IsConnectWorkerConfig(b) {
		return nil, &notConfigError{name: name}
	}
	return []loader.File{{Name: name, Bytes: b}}, nil
}

// notConfigError means that a file is not a MirrorMaker 2 configuration. Such a file is skipped, because a pre-commit hook passes every
// file with a matching name. The error is fatal only if no configuration was found at all.
type notConfigError struct {
	name                   string
	hasUnreadableConnector bool
}

func (e *notConfigError) Error() string {
	if e.hasUnreadableConnector {
		return e.name + ": its connector cannot be read without running the script; in a script that begins with #!, " +
			"check reads JSON that is passed to curl -d in single quotes, or that stands in a here-document (<<EOF)"
	}
	return e.name + ": no MirrorMaker 2 configuration found (no clusters, no MirrorMaker 2 " +
		"connector.class, " +
		"no KafkaMirrorMaker2)"
}

// readConfigDir reads the configurations under root. A file above the size limit is an error if it begins like a
// configuration. Other such files are skipped with a message to warnings, since a repository may hold large data files.
func readConfigDir(root string, warnings io.Writer) ([]loader.File, error) {
	paths, err := listCandidateFiles(root)
	if err != nil {
		return nil, problem.Usagef("%v; make it readable, or specify the files to check instead of the directory", err)
	}
	var out []loader.File
	for _, path := range paths {
		if isScript(path) {
			out = append(out, readFoundScript(path, warnings)...)
			continue
		}
		b, err := limit.Configuration.ReadFile(path)
		if _, tooLarge := errors.AsType[*limit.Error](err); tooLarge && !output.FileHasFormat(path, loader.MentionsMM2Config) {
			fmt.Fprintf(warnings, "skipped: %s: larger than %s, the limit for a configuration\n", path, limit.Configuration)
			continue
		}
		if err != nil {
			return nil, input.ReadError(err, "make it readable, or specify the files to check instead of the directory")
		}
		if loader.HasOnlyUnreadableConnectors(b, false) { // a script without an extension
			skipUnreadableScript(path, warnings)
		} else if loader.MentionsMM2Config(b) || loader.IsConnectWorkerConfig(b) {
			out = append(out, loader.File{Name: path, Bytes: b})
		}
	}
	return out, nil
}

// listCandidateFiles lists possible configuration files under root, skipping hidden directories and symlinks to directories. It includes
// symlinks to files not otherwise listed, because Kubernetes mounts a ConfigMap as symlinks into a hidden directory.
func listCandidateFiles(root string) ([]string, error) {
	var paths []string
	links := map[string]bool{}
	top := root + string(filepath.Separator) // the trailing separator makes WalkDir follow root if it is a symlink
	err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if path != top && d.Name()[0] == '.' {
				return filepath.SkipDir
			}
			return nil
		}
		if slices.Contains(nonConfigExtensions, strings.ToLower(filepath.Ext(path))) {
			return nil
		}
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() {
			return nil
		}
		if d.Type()&fs.ModeSymlink != 0 {
			links[path] = true
		}
		paths = append(paths, path)
		return nil
	})
	if err != nil || len(links) == 0 {
		return paths, err
	}
	seen := map[string]bool{}
	twice := map[string]bool{}
	for _, link := range []bool{false, true} { // regular files first, so that a symlink to one counts as the duplicate
		for _, path := range paths {
			if links[path] != link {
				continue
			}
			target, err := filepath.Abs(path)
			if err != nil {
				return nil, err
			}
			if target, err = filepath.EvalSymlinks(target); err != nil {
				return nil, err
			}
			twice[path] = seen[target]
			seen[target] = true
		}
	}
	return slices.DeleteFunc(paths, func(p string) bool { return twice[p] }), nil
}

// nonConfigExtensions lists file types that are skipped when scanning a directory: documentation, source code and reports often quote
// configurations.
var nonConfigExtensions = []string{".md", ".markdown", ".mdx", ".rst", ".adoc", ".asciidoc", ".txt", ".html", ".htm", ".log",
	".go", ".java", ".kt", ".kts", ".scala", ".groovy", ".gradle", ".py", ".rb", ".js", ".mjs", ".ts", ".tsx",
	".jsx", ".rs", ".c", ".h", ".cc", ".cpp", ".cs", ".php", ".pl", ".lua", ".ps1", ".bat",
	".cmd", ".sql", ".r",
	".xml", ".svg", ".css", ".scss", ".csv", ".hcl", ".proto", ".ipynb", ".lock", ".sum", ".mod", ".diff",
	".patch", ".sarif"}

func (o *checkOptions) printEffective(files []loader.File, opts lint.Options, outs []output.Destination) error {
	flows := lint.EffectiveSettings(files, opts)
	if len(flows) == 0 {
		return problem.Usagef("no flow can be resolved: %s", "run check without --effective to see why")
	}
	return output.Write(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return render.WriteEffectiveSettingsJSON(output.WithVerdict(w, output.Done), flows, o.Verbose)
		}
		return render.WriteEffectiveSettings(w, flows, render.Options{Screen: screen, Verbose: o.Verbose})
	})
}
