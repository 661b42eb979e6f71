package kube

import (
	"net"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// Destination is a Service or pod to which kubectl can forward a port.
type Destination struct {
	Namespace string
	Kind      string // service or pod
	Name      string
}

// ordinalSuffix matches the number that ends the name of a broker's pod, such as "-0". Strimzi and StatefulSets number
// their pods in this way.
var ordinalSuffix = lazy.MustCompile(`-\d+$`)

// DestinationOf returns what a host name means to a pod in the given namespace, by the rules of Kubernetes' DNS:
//
//	SERVICE, SERVICE.NAMESPACE, SERVICE.NAMESPACE.svc[.DOMAIN]
//	POD.SERVICE, POD.SERVICE.NAMESPACE, POD.SERVICE.NAMESPACE.svc[.DOMAIN]
//
// isCertain is false for the forms with dots but without svc, which may as well be names outside the cluster. The destination is zero for
// any other host.
func DestinationOf(host, namespace string) (d Destination, isCertain bool) {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if host == "localhost" || net.ParseIP(host) != nil || !objectName.MatchString(host) {
		return Destination{}, false
	}
	labels := strings.Split(host, ".")
	isPod := ordinalSuffix.MatchString(labels[0])
	switch n := len(labels); {
	case n == 1:
		return Destination{namespace, "service", host}, true
	case n > 3 && labels[3] == "svc":
		return Destination{labels[2], "pod", labels[0]}, true
	case n > 2 && labels[2] == "svc":
		return Destination{labels[1], "service", labels[0]}, true
	case n == 2 && isPod:
		return Destination{namespace, "pod", labels[0]}, false
	case n == 2:
		return Destination{labels[1], "service", labels[0]}, false
	case n == 3 && isPod:
		return Destination{labels[2], "pod", labels[0]}, false
	}
	return Destination{}, false
}
