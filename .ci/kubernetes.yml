# A Kubernetes control plane, kubectl and Helm, for the tests of kmm2/NAME, the kubectl plugin and the chart.
name: mm2doctor-kubernetes
channels: [conda-forge]
dependencies:
  - etcd=3.4.16
  - kubernetes-client=1.34.3
  - kubernetes-helm=4.2.0
  - kubernetes-server=1.34.3
