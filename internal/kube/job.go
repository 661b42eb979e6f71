package kube

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// JobScript returns shell commands that run mm2doctor in a pod beside the resources, which must share a namespace. The pod gets the
// resources and the named Secrets as files, so it needs neither kubectl nor a Role. args follow the configuration on its command line.
func JobScript(resources []*Resource, secrets []string, image, command string, args []string) string {
	first := resources[0]
	_, apiVersion, _ := strings.Cut(first.APIVersion, "/")
	get := []string{"get", "kafkamirrormaker2s." + apiVersion + "." + first.APIGroup()}
	for _, r := range resources {
		get = append(get, r.Metadata.Name)
	}
	words := []string{command, "/config/mm2.yaml", "--secrets-dir", "/secrets"}
	for _, arg := range args {
		words = append(words, strings.ReplaceAll(arg, "$", "$$")) // Kubernetes expands $(NAME), and reads $$ as $
	}
	var mounts, volumes strings.Builder
	for i, name := range secrets {
		fmt.Fprintf(&mounts, "            - {name: secret-%d, mountPath: %s}\n", i, finding.JSONText("/secrets/"+name))
		fmt.Fprintf(&volumes, "        - {name: secret-%d, secret: {secretName: %s}}\n", i, finding.JSONText(name))
	}
	kubectl := first.Client.CommandLine
	return kubectl(append(get, "--output=yaml")...) + " |\n  " +
		kubectl("create", "configmap", "mm2doctor", "--from-file=mm2.yaml=/dev/stdin") + "\n" +
		kubectl("create", "--filename=-") + " <<'END'\n" +
		fmt.Sprintf(jobManifest, finding.JSONText(image), finding.JSONText(words), &mounts, &volumes) + "END\n" +
		"# once its pod has started:\n" + kubectl("logs", "--follow", "job/mm2doctor") + "\n" +
		"# afterwards:\n" + kubectl("delete", "job,configmap", "mm2doctor") + "\n"
}

// jobManifest is the template of the Kubernetes Job that runs mm2doctor. Its pod meets the "restricted" Pod Security
// Standard.
const jobManifest = `apiVersion: batch/v1
kind: Job
metadata: {name: mm2doctor}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: mm2doctor
          image: %s
          args: %s
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /config}
%s      volumes:
        - {name: config, configMap: {name: mm2doctor}}
%s`
