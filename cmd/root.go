package cmd

import (
	"fmt"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/aclscmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/capturecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/checkcmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/comparecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cutovercmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/democmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/explaincmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/followcmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/recordscmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/watchcmd"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// NewRoot returns the tree of all commands.
func NewRoot(s *term.Streams) *cobra.Command {
	c := &cobra.Command{
		Use:   "mm2doctor",
		Short: "Diagnose MirrorMaker 2 offset replication and translate consumer offsets",
		Long: `mm2doctor traces consumer offsets from the source cluster through MirrorMaker 2 (offset syncs, checkpoints) to
__consumer_offsets on the target. It reports the first stage that fails, with the evidence and the fix.`,
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRun: func(c *cobra.Command, _ []string) {
			if f := c.Flags().Lookup("settings"); f != nil && !f.Changed {
				cli.NoteMisnamedSettings(s.Err)
			}
		},
	}
	c.SetIn(s.In)
	c.SetOut(s.Out) // must precede the creation of the completion command, which captures the writer
	c.SetErr(s.Err)
	versionFlag(c, s)
	c.SetFlagErrorFunc(suggestFlag)
	c.AddCommand(diagnosecmd.New(s, nil), watchcmd.New(s), cutovercmd.New(s), translatecmd.New(s), followcmd.New(s), comparecmd.New(s), democmd.New(s), checkcmd.New(s), recordscmd.New(s), capturecmd.New(s), aclscmd.New(s), explaincmd.New(s), newVersion(s))
	c.AddCommand(newConnectionTopic())
	c.CompletionOptions.HiddenDefaultCmd = true
	rejectUnknownArgs(c)
	acceptConnectURLArguments(c)
	c.SetHelpFunc(printHelp)
	registerCompletions(c)
	return c
}

// rejectUnknownArgs makes cobra's built-in help and completion commands exit with code 2 on an unknown argument, instead of printing help
// and exiting 0.
func rejectUnknownArgs(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Args = func(_ *cobra.Command, args []string) error {
				if _, _, err := root.Find(args); err != nil {
					return problem.Usagef("%v; see mm2doctor help", err)
				}
				return nil
			}
		case "completion":
			c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
		}
	}
}

// versionFlag adds --version. Unlike Cobra's built-in flag, it prints the same text as the version command.
func versionFlag(root *cobra.Command, s *term.Streams) {
	asked := root.Flags().BoolP("version", "v", false, "version for mm2doctor")
	root.RunE = func(c *cobra.Command, _ []string) error {
		if !*asked {
			return c.Help()
		}
		fmt.Fprintln(s.Out, versionText())
		return nil
	}
}

func newVersion(s *term.Streams) *cobra.Command {
	return &cobra.Command{Use: "version", Short: "Print the version", Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error {
		fmt.Fprintln(s.Out, versionText())
		return nil
	}}
}

func versionText() string {
	build, _ := debug.ReadBuildInfo()
	return cli.DescribeBuild(cli.Version, build)
}
