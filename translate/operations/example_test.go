package operations_test

import (
	"context"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Diagnose two embedded clusters, then plan a failover of some groups.
func Example() {
	ctx, cancel := context.WithCancel(context.Background())
	pair := must(demo.StartScenario(ctx, "group-active-on-target", false))
	defer pair.Close()
	defer cancel()
	go pair.EmitHeartbeats(ctx) // as MirrorMaker 2 would
	s := must(session.Open(ctx, session.Config{Options: input.Options{Files: []string{pair.PropertiesPath}}, Timeout: time.Minute}))
	defer s.Close()

	finding := must(diagnose.Run(ctx, s, diagnose.Options{})).Report.Findings[0]
	fmt.Println(finding.CodeText, finding.Slug)

	pl := must(operations.NewPlanner(ctx, s, operations.Options{}))
	p, _, err := pl.Plan(ctx, planner.Selection{Groups: []string{"app-*"}})
	if err != nil {
		panic(err)
	}
	for _, g := range p.Groups {
		fmt.Println(p.Flow, g.Group, g.Action, g.Rows[0].Verdict)
	}
	// Output:
	// MM2D-302 group-active-on-target
	// a->b app-00 set exact
	// a->b app-03 set exact
	// a->b app-10 set exact
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
