package mm2

import "testing"

func TestPurposeOf(t *testing.T) {
	records, standby := new(RecordsOnly), new(Standby)
	for name, tc := range map[string]struct {
		evidence PurposeEvidence
		want     Purpose
	}{
		"nothing is known":       {PurposeEvidence{}, Purpose{}},
		"declared":               {PurposeEvidence{Declared: records}, Purpose{RecordsOnly, ByDeclaration, ByDeclaration}},
		"both switched off":      {PurposeEvidence{AreOffsetsSwitchedOff: true}, Purpose{RecordsOnly, BySettings, BySettings}},
		"a standby all the same": {PurposeEvidence{Declared: standby, AreOffsetsSwitchedOff: true}, Purpose{Standby, ByDeclaration, ByDefault}},
		"a return flow":          {PurposeEvidence{Declared: standby, IsReturnFlow: true}, Purpose{RecordsOnly, ByReturnFlow, ByReturnFlow}},
		"all groups have moved":  {PurposeEvidence{HaveAllGroupsMoved: true}, Purpose{RecordsOnly, ByClusters, ByClusters}},
		"a recorded failover":    {PurposeEvidence{HasRecordedFailover: true, AppearsLeft: true}, Purpose{BeingLeft, ByHistory, ByDefault}},
		"a standby is left":      {PurposeEvidence{Declared: standby, AppearsLeft: true}, Purpose{BeingLeft, ByClusters, ByDefault}},
		"a copy is left":         {PurposeEvidence{Declared: records, AppearsLeft: true}, Purpose{BeingLeft, ByClusters, ByDeclaration}},
	} {
		if got := PurposeOf(tc.evidence); got != tc.want {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestOwnDeclarationOutranksTheOneForAllFlows(t *testing.T) {
	declared := DeclaredPurposes{AllFlows: RecordsOnly, "a->b": Standby}
	if own, other := declared.Of("a->b"), declared.Of("a->c"); *own != Standby || *other != RecordsOnly {
		t.Errorf("a->b is %s, and a->c is %s", own, other)
	}
	if got := DeclaredPurposes(nil).Of("a->b"); got != nil {
		t.Errorf("without a declaration: %s", got)
	}
}
