package democmd

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

// tellStory shows three screens: all groups, the offsets of one group, and the plan that sets them exactly.
func (o *demoOptions) tellStory(ctx context.Context, s demo.Scenario, file string) error {
	if err := o.show(ctx, "1/3  Could the groups fail over from cluster a to cluster b?", "diagnose", o.detectingCommand(s), file); err != nil {
		return err
	}
	question := "2/3  How far does the offset of one group get?"
	if err := o.show(ctx, question, "diagnose", o.detectingCommand(s), file, "--group", s.Group); err != nil {
		return err
	}
	if err := o.show(ctx, "3/3  Which offsets would be exact on b?", "translate", translatecmd.New(o.streams), file); err != nil {
		return err
	}
	fmt.Fprintln(o.streams.Err, "\nThe demo clusters have stopped.\nTo try the commands yourself: mm2doctor demo --keep")
	return nil
}
