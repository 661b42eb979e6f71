package cmd

import (
	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// acceptConnectURLArguments lets every command that has --connect-url take the URL as an argument too. The command
// sees it as the flag, so its password never gets among the file names.
func acceptConnectURLArguments(parent *cobra.Command) {
	for _, c := range parent.Commands() {
		acceptConnectURLArguments(c)
		if c.Flags().Lookup("connect-url") == nil {
			continue
		}
		run := c.RunE
		c.RunE = func(c *cobra.Command, args []string) error {
			var rest []string
			for _, arg := range args {
				if !secret.IsHTTPURL(arg) {
					rest = append(rest, arg)
				} else if err := c.Flags().Set("connect-url", arg); err != nil {
					return err
				}
			}
			if err := c.ValidateArgs(rest); err != nil { // a URL cannot stand for the name of a plan or a wave
				return err
			}
			return run(c, rest)
		}
	}
}
