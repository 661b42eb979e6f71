package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
)

const (
	// serviceReadRate is the default --read-rate of follow and watch, in bytes per second.
	serviceReadRate = 10 << 20
	// serviceBurst is the time over which a service's rate is averaged. A round is not slowed while the average is below it.
	serviceBurst = 30 * time.Second

	readRateUsage = "bytes of records to read from each cluster per second, such as 5MB, or unlimited"
)

// ReadRateFlag declares --read-rate.
func (cf *ConnectionFlags) ReadRateFlag() cmdline.Flag {
	return cmdline.Flag{Name: "read-rate", Value: cmdline.RateValue(&cf.readRate), Usage: readRateUsage + " (the default)"}
}

// AddReadRateFlag adds --read-rate, for a command that reads users' records.
func (cf *ConnectionFlags) AddReadRateFlag(c *cobra.Command) {
	cmdline.FlagTable{cf.ReadRateFlag()}.AddTo(c)
}

// ReadRateArgs returns the arguments with which a suggested command reads no faster.
func (cf *ConnectionFlags) ReadRateArgs() []string {
	return cmdline.FlagTable{cf.ReadRateFlag()}.Args()
}

// DescribeServiceReadRate changes the help of --read-rate for a command that calls ReadAsService.
func DescribeServiceReadRate(c *cobra.Command) {
	c.Flags().Lookup("read-rate").Usage = readRateUsage + "; averaged over 30s; default: 10MB, or a larger --read-budget in 30s"
}

// ReadAsService gives --read-rate the default of a command that keeps running. A --read-budget with a size of its own
// is a request to read that much in a round, so it raises the default.
func (cf *ConnectionFlags) ReadAsService(readBudget string) error {
	budget, err := cmdline.ParseBudget(readBudget)
	if err != nil {
		return err
	}
	cf.ReadLimit.Burst = serviceBurst
	switch isAuto := budget.BytesPerPartition > 0; {
	case isAuto:
		cf.ReadLimit.BytesPerSecond = serviceReadRate
	case budget.Bytes > 0:
		cf.ReadLimit.BytesPerSecond = max(serviceReadRate, budget.Bytes/int64(serviceBurst.Seconds()))
	}
	return nil
}
