package lint

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestChangeOfPolicyDealsWithOldOffsetSyncs(t *testing.T) {
	const identity = "replication.policy.class = " + mm2.IdentityPolicyClass
	for _, c := range []slugCase{
		{name: "in words", file: oneFlow + identity + "\nb->a.enabled = true", slug: "identity-loop", want: "5:error"},
		{name: "as a step", file: oneFlow + "replication.policy.clas = " + mm2.IdentityPolicyClass, slug: "misspelt-key", want: "5:warning"},
	} {
		c.text = "delete the offset-syncs topic with that change, while the connectors are stopped"
		c.run(t)
	}
}
