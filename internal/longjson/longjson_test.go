package longjson_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func assertMatchesEncodingJSON[T any](t *testing.T, v *T) {
	t.Helper()
	var got, want bytes.Buffer
	standard := json.NewEncoder(&want)
	standard.SetEscapeHTML(false)
	standard.SetIndent("", " ")
	if err := standard.Encode(v); err != nil {
		t.Fatal(err)
	}
	if err := longjson.Write(&got, v, 1); err != nil || got.String() != want.String() {
		t.Fatalf("%v, got\n%s\nwant\n%s", err, &got, &want)
	}
}

func TestOmittedFields(t *testing.T) {
	assertMatchesEncodingJSON(t, &struct {
		Zoned  time.Time             `json:"zoned,omitzero"`
		Nil    *time.Time            `json:"nil,omitzero"`
		Zero   *time.Time            `json:"zero,omitzero"`
		Known  snapshot.Fact[string] `json:"known,omitzero"`
		Absent snapshot.Fact[int]    `json:"absent,omitzero"`
		hidden int
	}{time.Time{}.In(time.FixedZone("", 3600)), nil, &time.Time{}, snapshot.KnownFact("a->b"), snapshot.AbsentFact[int](), 1})
}

func TestValueKinds(t *testing.T) {
	type tree struct {
		Below []*tree               `json:"below"`
		Bytes []byte                `json:"bytes"`
		Raw   json.Number           `json:"raw"`
		Fact  snapshot.Fact[string] `json:"fact"`
		Any   any                   `json:"any"`
	}
	assertMatchesEncodingJSON(t, &tree{[]*tree{nil, {Below: []*tree{}}}, []byte("ab"), "1.5", snapshot.KnownFact("<a&b>"), []int{1}})
}

func TestEmbeddedStructs(t *testing.T) {
	grade := proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeInOrder | proof.AssumeSourceNotTruncated, SampleSpacing: 64}
	assertMatchesEncodingJSON(t, &plan.Row{Grade: grade})
	assertMatchesEncodingJSON(t, &struct {
		proof.Grade
		Hides int `json:"evidenceLevel"`
	}{grade, 1})
}

func TestPlansAndReports(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		var both struct {
			Plan   plan.Plan      `json:"plan"`
			Report finding.Report `json:"report"`
		}
		fill(reflect.ValueOf(&both).Elem(), dice, 12)
		assertMatchesEncodingJSON(t, &both)
	}
}

// fill sets most settable fields, so that new fields are covered automatically.
func fill(v reflect.Value, dice *rand.Rand, depth int) {
	switch {
	case depth == 0, !v.CanSet():
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, dice, depth-1)
		}
	case dice.IntN(5) == 0:
	case v.CanInt():
		v.SetInt(dice.Int64N(3))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString([]string{"a->b \"\u2028\xff\n", "a->b & c", `a\b`, "\x7f", "orders"}[dice.IntN(5)])
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), dice, depth-1)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), dice.IntN(3), 2))
		for i := range v.Len() {
			fill(v.Index(i), dice, depth-1)
		}
	}
}
