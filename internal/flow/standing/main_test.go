package standing_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

func TestMain(m *testing.M) {
	pace.Configure()
	m.Run()
}
