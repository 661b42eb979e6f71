package comparecmd

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
	"github.com/mm2doctor/mm2doctor/translate/compare"
)

func newMerge(s *term.Streams) *cobra.Command {
	o := &compareOptions{CommonOptions: cli.NewCommonOptions(s)}
	c := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Join the results of compare --shard into one report",
		Long: `Joins the JSON results of all shards into one report, with one verdict. It contacts no cluster. A topic or partition that
no shard covered makes the verdict unknown. A directory stands for its files named *.json.

The exit code is that of compare. It is 2 if a file is unreadable, a shard is missing or given twice, or the results
differ in clusters, options or the number of shards.`,
		Example: `  mm2doctor compare merge shard-0.json shard-1.json
  mm2doctor compare merge shard-0.json shard-1.json -o json`,
		RunE: func(_ *cobra.Command, files []string) error { return runMerge(o, files) },
	}
	o.addReportFlags(c)
	return c
}

func runMerge(o *compareOptions, names []string) error {
	if len(names) == 0 {
		return problem.Usagef("specify the JSON result of each shard: mm2doctor compare merge shard-0.json shard-1.json")
	}
	names, err := expandDirectories(names)
	if err != nil {
		return err
	}
	outs, err := o.reportOutputs(names)
	if err != nil {
		return err
	}
	var files []compare.ShardFile
	for _, name := range names {
		report, err := readShardReport(name)
		if err != nil {
			return err
		}
		files = append(files, compare.ShardFile{Name: name, Report: report})
	}
	report, err := compare.Merge(files)
	if err != nil {
		return problem.Usagef("%v", err)
	}
	return o.writeReport(outs, report)
}

// expandDirectories does what a shell does with DIR/*.json, since a container has no shell.
func expandDirectories(args []string) (names []string, _ error) {
	for _, arg := range args {
		if info, err := os.Stat(arg); err != nil || !info.IsDir() {
			names = append(names, arg)
			continue
		}
		results, _ := fs.Glob(os.DirFS(arg), "*.json") // it fails only for a malformed pattern
		if len(results) == 0 {
			return nil, problem.Usagef("%s has no readable file named *.json; specify where the shards wrote with -o json=FILE", arg)
		}
		for _, name := range results {
			names = append(names, filepath.Join(arg, name))
		}
	}
	return names, nil
}

func readShardReport(name string) (*compare.Report, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, problem.Usagef("%v; specify the files that the shards wrote with -o json=FILE", err)
	}
	defer file.Close()
	report, err := compare.ReadShardReport(limit.WithSize(textfile.NewReader(file), limit.SizeOf(file)))
	if err != nil {
		return nil, problem.Usagef("%s cannot be merged: %v", name, err)
	}
	return report, nil
}
