package democmd

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

const storySetting = "A shop runs on cluster a. MirrorMaker 2 replicates its orders and payments to the standby b, and every " +
	"connector is RUNNING. Tonight, the consumers are to fail over."

// tellStory shows what a failover would do to one group and why, and then the plan that sets all offsets exactly.
func (o *demoOptions) tellStory(ctx context.Context, s demo.Scenario, file string) error {
	o.say(storySetting)
	question := "1/2  Would " + s.Group + " resume correctly on b?"
	if err := o.show(ctx, question, "diagnose", o.detectingCommand(s), file, "--group", s.Group); err != nil {
		return err
	}
	if err := o.show(ctx, "2/2  At which offsets would every group resume exactly?", "translate", translatecmd.New(o.streams), file); err != nil {
		return err
	}
	fmt.Fprintln(o.streams.Err, "\nThe demo clusters have stopped.\nTo try the commands yourself: mm2doctor demo --keep")
	return nil
}
