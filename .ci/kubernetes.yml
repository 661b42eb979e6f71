# A Kubernetes control plane and kubectl, for the tests of kmm2/NAME and of the kubectl plugin.
name: mm2doctor-kubernetes
channels: [conda-forge]
dependencies:
  - etcd=3.4.16
  - kubernetes-client=1.34.3
  - kubernetes-server=1.34.3
