// Package check holds the manifests of deploy to what Kubernetes makes of them. It is a module of its own, so that who
// uses raftmark never downloads Kubernetes' packages.
//
//	deploy/kubernetes ──► kustomize ─┐
//	                                 ├──► Kubernetes' types, strictly ──► equal? ──► pod security "restricted"
//	deploy/helm/raftmark ──► helm ───┘
//
// Smallest use, from the root of the repository:
//
//	make check-deploy
//
// # What it does not do
//
// It asks no API server: deploy/rollout runs against a fake kubectl. That the flags in the manifests are those of the
// program is a test of cmd/raftmark.
package check
