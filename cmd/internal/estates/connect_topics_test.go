package estates

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

func TestTwoAddressesShowTheCauseOnConnect(t *testing.T) {
	for cause, wanted := range map[string][]string{
		"the checkpoint connector is paused":  {"BROKEN", "MM2D-208", `"${CONNECT_URL:?likely http://127.0.0.1:`, "/connectors/mm2-checkpoint/resume"},
		"the checkpoint connector is missing": {"BROKEN", "MM2D-208", "connect-configs on b has a source connector"},
		"MirrorMaker 2 is killed":             {"BROKEN", "MM2D-112", "have left their group on b", "Start MirrorMaker 2's workers again"},
	} {
		t.Run(cause, func(t *testing.T) {
			s := &flows.Scenario{}
			for seed := uint64(1); !s.OnConnect; seed++ {
				s = flows.DrawWith(flows.CauseNamed(cause), seed)
			}
			site, err := serve(s, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			defer site.Close()
			site.RunUntil(s.LookAt(len(flows.LookDelays) - 1))
			args, err := site.Arguments(flows.TwoAddresses)
			if err != nil {
				t.Fatal(err)
			}
			screen := diagnose(site, args).text
			for _, part := range wanted {
				if !strings.Contains(strings.Join(strings.Fields(screen), " "), part) {
					t.Errorf("the screen lacks %q:\n%s", part, screen)
				}
			}
		})
	}
}
