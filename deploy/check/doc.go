// Package check validates the manifests in deploy against the Kubernetes API types. It is a separate module, so that
// users of raftmark do not download the Kubernetes packages.
//
//	deploy/kubernetes ──► kustomize ─┐
//	                                 ├──► Kubernetes' types, strictly ──► equal? ──► pod security "restricted"
//	deploy/helm/raftmark ──► helm ───┘
//
// Run it from the root of the repository:
//
//	make check-deploy
//
// # Limits
//
// It contacts no API server: deploy/rollout runs against a fake kubectl, and the chart's lookup against a fake client.
// A test in cmd/raftmark checks that the flags in the manifests exist.
package check
