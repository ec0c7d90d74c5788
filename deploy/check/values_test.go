package check

import (
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/v2/loader"
	appsv1 "k8s.io/api/apps/v1"
)

// parseValues parses text as Helm parses a values file.
func parseValues(t *testing.T, text string) map[string]any {
	t.Helper()
	v, err := loader.LoadValues(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestChartAppliesValues(t *testing.T) {
	const text = `
image: registry.example/raftmark:1
replicas: 5
transport: tcp
secure: false
storage: {class: fast, size: 1Ti}
settings: {client.keys_max: 1000000, election_min: 300ms, raft.disconnect_hints: true}`

	statefulSet, ok := helm(t, parseValues(t, text))["StatefulSet raftmark"].(*appsv1.StatefulSet)
	if !ok {
		t.Fatal("no StatefulSet raftmark")
	}

	pod := statefulSet.Spec.Template.Spec
	claim := statefulSet.Spec.VolumeClaimTemplates[0].Spec
	for _, want := range []string{
		"--transport=tcp", "--peer=5=raftmark-5.raftmark:7101/raftmark-5.raftmark:7001/raftmark-5.raftmark:7201",
		"--set=client.keys_max=1000000", "--set=election_min=300ms", "--set=raft.disconnect_hints=true",
	} {
		if args := pod.Containers[0].Args; !slices.Contains(args, want) {
			t.Errorf("the nodes' arguments lack %s: %q", want, args)
		}
	}

	if *statefulSet.Spec.Replicas != 5 || pod.Containers[0].Image != "registry.example/raftmark:1" ||
		len(pod.Volumes) != 0 {
		t.Errorf("got %d replicas, image %s and volumes %v; want 5, the configured image and no volumes",
			*statefulSet.Spec.Replicas,
			pod.Containers[0].Image, pod.Volumes)
	}
	if size := claim.Resources.Requests.Storage(); *claim.StorageClassName != "fast" || size.String() != "1Ti" {
		t.Errorf("volume claim: got storage class %s and size %s, want fast and 1Ti", *claim.StorageClassName, size)
	}
}

// A node derives GOMEMLIMIT from its container's limit and its cache. A fixed value would override that, and would be
// wrong after a change of either.
func TestNodesDeriveTheirGoMemoryLimit(t *testing.T) {
	for name, c := range map[string]struct {
		rendered objects
		want     string
	}{
		"kustomize":        {kustomize(t, "serve"), ""},
		"secure kustomize": {kustomize(t, "secure"), ""},
		"helm":             {helm(t, parseValues(t, "secure: true")), ""},
		"goMemoryLimit":    {helm(t, parseValues(t, "{secure: true, goMemoryLimit: 700MiB}")), "700MiB"},
	} {
		node := c.rendered["StatefulSet raftmark"].(*appsv1.StatefulSet).Spec.Template.Spec.Containers[0]
		got := ""
		for _, variable := range node.Env {
			if variable.Name == "GOMEMLIMIT" {
				got = variable.Value
			}
		}
		if limit := node.Resources.Limits.Memory(); got != c.want || limit.IsZero() {
			t.Errorf("%s: got GOMEMLIMIT %q and the memory limit %s, want %q and a limit", name, got, limit, c.want)
		}
	}
}

func TestChartRefusesInvalidValues(t *testing.T) {
	for text, want := range map[string]string{
		"replica: 5":         "replica",
		"replicas: 0":        "replicas",
		"transport: pigeon":  "transport",
		"storage: {siz: 1G}": "siz",
		"benchmark: maybe":   "benchmark",
		"secure: maybe":      "secure",
	} {
		if _, err := renderChart(t.Context(), parseValues(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error that names the invalid key", text, err)
		}
	}
}
