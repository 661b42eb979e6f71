package cmd

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
)

const connectionTopic = "connection"

// newConnectionTopic returns the help topic that describes the connection flags once for all commands.
func newConnectionTopic() *cobra.Command {
	return &cobra.Command{
		Use:   connectionTopic,
		Short: "Flags for addresses, authentication and Kubernetes",
		Long: "Every command that connects to Kafka accepts these flags. The addresses and\n" +
			"credentials in a configuration file are used without them.",
	}
}

func connectionFlags() *pflag.FlagSet {
	c := &cobra.Command{}
	new(cli.ConnectionFlags).AddAccessFlags(c)
	c.Flags().SortFlags = false
	return c.Flags()
}

func hasConnectionFlags(c *cobra.Command) bool { return c.Flags().Lookup("source-config") != nil }

// hideConnectionFlags leaves the connection flags out of a command's help. One for which the command has its own
// description or default stays, because the help topic would be wrong about it.
func hideConnectionFlags(c *cobra.Command) {
	if !hasConnectionFlags(c) {
		return
	}
	connectionFlags().VisitAll(func(shared *pflag.Flag) {
		if f := c.Flags().Lookup(shared.Name); f != nil && f.Usage == shared.Usage && f.DefValue == shared.DefValue {
			f.Hidden = true
		}
	})
}
