// Package checkcmd implements mm2doctor check.
package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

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
	"github.com/mm2doctor/mm2doctor/internal/textfile"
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
  - a shell script that writes or sends one of these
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
	opts.SeparateFiles, opts.NestedFiles = foundScripts(files, o.Files), nestedFiles(files, o.Files)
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
		if err := o.printEffective(files, opts, outs); err != nil {
			return err
		}
		return o.refuseUnreadFiles(files, opts)
	}
	o.keepExtracts(files)
	o.effectiveChanges = func(before, after []fix.File) []string {
		return lint.DiffEffectiveSettings(o.toLoaderFiles(before), o.toLoaderFiles(after), opts)
	}
	guard := func(f fix.File, edited []byte) bool {
		return o.encodings[f.Name] != textfile.UTF16 && lint.IsSafeEdit(o.toLoaderFile(f), edited, opts) // no patch applies to UTF-16
	}
	return o.run(ctx, toFixFiles(files), func(texts []fix.File) []finding.Finding {
		return fix.AttachSafeEdits(texts, lint.Run(o.toLoaderFiles(texts), opts), guard)
	})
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
			if found, err = readConfigDir(name, o.streams.Err); err == nil && !o.SkipOthers && !slices.ContainsFunc(found, isMM2File) {
				err = problem.Usagef("%s: the directory contains no MirrorMaker 2 configuration", name)
			}
			found = slices.DeleteFunc(found, func(f loader.File) bool { return f.Extract != nil && isArgument(f.Name, o.Files) })
		} else {
			found, err = o.readOne(name)
		}
		if _, ok := errors.AsType[*notConfigError](err); ok {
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
	if !slices.ContainsFunc(files, isMM2File) {
		return nil, problem.Usagef("%s: a Connect worker configuration is checked together with its connectors; specify "+
			"their JSON as well", files[0].Name)
	}
	return files, nil
}

// isMM2File is false for the file of a Connect worker, which is the only other kind that is read.
func isMM2File(f loader.File) bool { return f.Extract != nil || !loader.IsConnectWorkerConfig(f.Bytes) }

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
	stored, err := limit.Configuration.ReadAll(name, in)
	if err != nil {
		return nil, input.ReadError(err, "specify a readable MirrorMaker 2 configuration")
	}
	file := loader.NewFile(name, stored)
	b := file.Bytes
	if file.Extract = loader.ParseScript(name, b); file.Extract != nil {
		if file.Extract.IsEmpty() {
			return nil, &notConfigError{name: name}
		}
		return []loader.File{file}, nil
	}
	isOther := lint.IsParsableNonMM2File(b) || lint.IsUnrelatedTemplate(b)
	if o.SkipOthers {
		isOther = !mayBeMM2File(name, b)
	}
	if isOther && !loader.IsConnectWorkerConfig(b) {
		return nil, &notConfigError{name: name}
	}
	return []loader.File{file}, nil
}

// notConfigError means that a file is not a MirrorMaker 2 configuration. Such a file is skipped, because a pre-commit hook passes every
// file with a matching name. The error is fatal only if no configuration was found at all.
type notConfigError struct{ name string }

func (e *notConfigError) Error() string {
	return e.name + ": no MirrorMaker 2 configuration found (no clusters, no MirrorMaker 2 " +
		"connector.class, " +
		"no KafkaMirrorMaker2)"
}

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
