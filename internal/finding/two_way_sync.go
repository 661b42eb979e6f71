package finding

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// DescribeTwoWayOverwrite is the impact of MM2D-310, for check and diagnose. topic is an example of what one of the
// flows writes on the cluster.
func DescribeTwoWayOverwrite(overwrite mm2.TwoWayOverwrite, topic, cluster string) string {
	if overwrite == mm2.OverwritesOtherFlow {
		return "While a group has no members, the flow into the cluster where it runs can replace its offsets there."
	}
	text := fmt.Sprintf("If a group has committed on both clusters and reads replicated topics, such as %s on %s, the flow "+
		"that writes them can replace its offsets in them while it has no members.", topic, cluster)
	if overwrite == mm2.OverwritesOtherFlowBefore33 {
		text += " Before 3.3.0, that can happen to any group (KAFKA-12635)."
	}
	return text
}
