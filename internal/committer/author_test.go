package committer

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// memberships are the columns of TestAuthorOf. The group's state dates from time 100.
var memberships = [7]Commit{
	{Time: 50},                            // never had members
	{Group: Membership{HadMembers: true}}, // empty, without times
	{Time: 50, Group: Membership{HadMembers: true, Since: 100}},                    // before the members left
	{Time: 150, Group: Membership{HadMembers: true, Since: 100}},                   // after they left
	{Group: Membership{HasMembers: true, HadMembers: true}},                        // running, without times
	{Time: 50, Group: Membership{HasMembers: true, HadMembers: true, Since: 100}},  // before they joined
	{Time: 150, Group: Membership{HasMembers: true, HadMembers: true, Since: 100}}, // after they joined
}

// syncsByRelation has the states of group offset sync, by what they say about offset 10.
var syncsByRelation = map[string][]GroupOffsetSync{
	"equal":    {{IsRead: true, Checkpoints: []int64{10}}, {IsRead: true, Checkpoints: []int64{20, 10}}, {IsOff: true, Checkpoints: []int64{10}}},
	"possible": {{}, {IsRead: true, Checkpoints: []int64{20}}, {Checkpoints: []int64{5}}},
	"excluded": {{IsOff: true}, {IsRead: true}, {IsRead: true, Checkpoints: []int64{5}}, {IsOff: true, Checkpoints: []int64{20}}},
}

// TestAuthorOf covers every combination of inputs. An authors' set is written with M for Member, S for Standalone, 2 for
// MirrorMaker, D for OwnTool and T for OtherTool.
func TestAuthorOf(t *testing.T) {
	const either, no, yes = tristate.Unknown, tristate.No, tristate.Yes
	table := []struct {
		hasEpoch, followsOwnWrite, fitsTranslation tristate.Value
		sync, want                                 string
	}{
		{yes, no, either, "", "SD M M SD M M M"},
		{yes, yes, either, "", "S M M S M M M"},
		{no, either, either, "equal", "2 2 2 2 2 2 M"},
		{no, either, no, "possible", "S2DT MS2DT MS2DT S2DT MS2DT MS2DT M"},
		{no, either, yes, "possible", "2DT M2DT M2DT 2DT M2DT M2DT M"},
		{no, either, no, "excluded", "SDT MSDT MSDT SDT MSDT MSDT M"},
		{no, either, yes, "excluded", "DT MDT MDT DT MDT MDT M"},
	}
	wanted := func(c Commit, relation string) string {
		fits := func(v tristate.Value, b bool) bool { return v == either || v == tristate.Of(b) }
		for _, row := range table {
			fitsCommit := fits(row.hasEpoch, c.LeaderEpoch >= 0) && fits(row.fitsTranslation, c.FitsTranslation)
			fitsContext := fits(row.followsOwnWrite, c.FollowsOwnWrite)
			if fitsCommit && fitsContext && (row.sync == "" || row.sync == relation) {
				return row.want
			}
		}
		return "a row in the table"
	}
	for bits := range int32(8) {
		c := Commit{Offset: 10, LeaderEpoch: bits&1 - 1, FollowsOwnWrite: bits&2 != 0, FitsTranslation: bits&4 != 0}
		for relation, syncs := range syncsByRelation {
			for _, c.Sync = range syncs {
				if got, want := authorsByMembership(c), wanted(c, relation); got != want {
					t.Errorf("%+v: got %s, want %s", c, got, want)
				}
			}
		}
	}
}

func authorsByMembership(c Commit) string {
	var columns [len(memberships)]string
	for i, m := range memberships {
		c.Time, c.Group = m.Time, m.Group
		for bit, letter := range "MS2DT" {
			if AuthorOf(c).MayBe(1 << bit) {
				columns[i] += string(letter)
			}
		}
	}
	return strings.Join(columns[:], " ")
}

func TestOneTimeAloneShowsNoAuthor(t *testing.T) {
	for _, times := range [][2]int64{{50, 0}, {0, 100}} {
		c := Commit{LeaderEpoch: -1, Time: times[0], Group: Membership{HadMembers: true, Since: times[1]}, Sync: GroupOffsetSync{IsOff: true}}
		if got := AuthorOf(c); got != Consumer|Tool {
			t.Errorf("times %v: authors %04b", times, got)
		}
	}
}
