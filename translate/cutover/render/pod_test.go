package render

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/pod"
)

func TestFixInAPodRunsOutside(t *testing.T) {
	p := PodOptions{ExportCommand: "kubectl get kmm2 -o yaml"}
	p.Pod = pod.Pod{Namespace: "kafka", Deployment: "doctor", ConfigKind: "secret", ConfigName: "mm2", ConfigKey: "mm2.yaml"}
	p.HistoryDir, p.Time = "/data/mm2doctor-cutover", time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	fix := &finding.Fix{Mode: mm2.ModeStrimzi, Steps: []finding.FixStep{{Text: "stop the flow"}}}
	const want = `mkdir fix-20270102T030405Z &&
kubectl exec -n kafka deploy/doctor -- mm2doctor \
  cutover report stop -o tar --dir waves |
  tar xf - -C fix-20270102T030405Z
bash fix-20270102T030405Z/stop.sh
config=$(kubectl get kmm2 -o yaml) &&
printf '%s\n' "${config:?}" | kubectl create secret generic mm2 \
  --from-file=mm2.yaml=/dev/stdin --dry-run=client -o yaml |
  kubectl patch secret mm2 -n kafka --patch-file /dev/stdin`
	if got := p.scriptField("waves/stop.sh").Command + "\n" + p.renewalField(fix).Command; got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
	if got := (PodOptions{}).renewalField(fix); got.Text != "" {
		t.Errorf("outside a pod: %v", got)
	}
}
