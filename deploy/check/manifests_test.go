package check

import (
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"sigs.k8s.io/yaml"
)

// The Helm chart and the Kustomize manifests describe the same deployment, so a change to one must be made in both.
func TestHelmAndKustomizeRenderSameObjects(t *testing.T) {
	for _, c := range []struct {
		name   string
		dirs   []string
		values map[string]any
	}{
		{"serve", []string{"serve", "load"}, map[string]any{"secure": false}},
		{"secure", []string{"secure", "secure-load"}, map[string]any{"secure": true}},
		{"bench", []string{"bench"}, map[string]any{"benchmark": true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			fromKustomize := kustomize(t, c.dirs...)
			fromHelm := helm(t, c.values)
			normalizeClient(fromKustomize)
			normalizeClient(fromHelm)
			names := maps.Clone(fromKustomize)
			maps.Copy(names, fromHelm)
			for _, name := range slices.Sorted(maps.Keys(names)) {
				wantSameYAML(t, name, yamlLines(t, fromKustomize[name]), yamlLines(t, fromHelm[name]))
			}
		})
	}
}

// normalizeClient removes the intended differences between the load clients: helm test needs a Pod instead of a Job,
// and that Pod's arguments select a closed-loop load.
func normalizeClient(rendered objects) {
	const job, pod = "Job raftmark-client", "Pod raftmark-client"
	if j, ok := rendered[job].(*batchv1.Job); ok {
		delete(rendered, job)
		rendered[pod] = &corev1.Pod{ObjectMeta: j.Spec.Template.ObjectMeta, Spec: j.Spec.Template.Spec}
	}
	if p, ok := rendered[pod].(*corev1.Pod); ok {
		p.TypeMeta = metav1.TypeMeta{}
		p.ObjectMeta = metav1.ObjectMeta{Labels: p.Labels}
		p.Spec.Containers[0].Args = nil
	}
}

// yamlLines returns the lines of an object's YAML, with the fields in a fixed order.
func yamlLines(t *testing.T, object any) []string {
	t.Helper()
	text, err := yaml.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(string(text), "\n")
}

// wantSameYAML reports the first line in which the two renderings of an object differ.
func wantSameYAML(t *testing.T, name string, kustomize, helm []string) {
	t.Helper()
	for i := range max(len(kustomize), len(helm)) {
		var kustomizeLine, helmLine string
		if i < len(kustomize) {
			kustomizeLine = kustomize[i]
		}
		if i < len(helm) {
			helmLine = helm[i]
		}
		if kustomizeLine != helmLine {
			t.Errorf("%s, line %d: kustomize has %q, helm has %q", name, i+1, kustomizeLine, helmLine)
			return
		}
	}
}

// TestPodsAreRestricted uses the API server's admission code to check the pods against the "restricted" Pod Security
// Standard.
func TestPodsAreRestricted(t *testing.T) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	level := api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}
	for name, pod := range podTemplates(t) {
		result := policy.AggregateCheckResults(evaluator.EvaluatePod(level, &pod.ObjectMeta, &pod.Spec))
		if !result.Allowed {
			t.Errorf("%s: %s", name, result.ForbiddenDetail())
		}
		container := pod.Spec.Containers[0]
		if readOnly := container.SecurityContext.ReadOnlyRootFilesystem; readOnly == nil || !*readOnly {
			t.Errorf("%s: the root file system is writable", name)
		}
		if pod.Spec.AutomountServiceAccountToken == nil || *pod.Spec.AutomountServiceAccountToken {
			t.Errorf("%s: the pod has a token for the API server", name)
		}
	}
}

// TestPodsAreReplacedOnlyByEviction checks the settings that the deploy/rollout script relies on. The RollingUpdate
// strategy would ignore the disruption budget and delete a pod while another one is down. The OrderedReady policy would
// never start the second pod, because the first pod is not ready without a quorum.
func TestPodsAreReplacedOnlyByEviction(t *testing.T) {
	chart := helm(t, map[string]any{"secure": true})
	for name, rendered := range map[string]objects{"kustomize": kustomize(t, "serve"), "helm": chart} {
		statefulSet := rendered["StatefulSet raftmark"].(*appsv1.StatefulSet).Spec
		if statefulSet.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType ||
			statefulSet.PodManagementPolicy != appsv1.ParallelPodManagement {
			t.Errorf("%s: got update strategy %q and pod management policy %q, want OnDelete and Parallel",
				name, statefulSet.UpdateStrategy.Type, statefulSet.PodManagementPolicy)
		}
		budget := rendered["PodDisruptionBudget raftmark"].(*policyv1.PodDisruptionBudget).Spec
		if budget.MaxUnavailable.String() != "1" ||
			!maps.Equal(budget.Selector.MatchLabels, statefulSet.Selector.MatchLabels) {
			t.Errorf("%s: got disruption budget %v, want at most one unavailable pod among those that match %v", name, budget,
				statefulSet.Selector)
		}
	}
}

// podTemplates returns the pod templates of all Kustomize directories.
func podTemplates(t *testing.T) map[string]corev1.PodTemplateSpec {
	t.Helper()
	pods := map[string]corev1.PodTemplateSpec{}
	for name, object := range kustomize(t, "serve", "load", "bench") {
		switch o := object.(type) {
		case *appsv1.StatefulSet:
			pods[name] = o.Spec.Template
		case *batchv1.Job:
			pods[name] = o.Spec.Template
		}
	}
	if len(pods) != 4 {
		t.Fatalf("got %d pod templates, want 4: one node and one client template in each of the two deployments", len(pods))
	}

	secure := kustomize(t, "secure", "secure-load")
	pods["secure node"] = secure["StatefulSet raftmark"].(*appsv1.StatefulSet).Spec.Template
	pods["secure client"] = secure["Job raftmark-client"].(*batchv1.Job).Spec.Template
	return pods
}

func TestSecureNodeSeesOnlyItsOwnKey(t *testing.T) {
	node := podTemplates(t)["secure node"].Spec.Containers[0]
	if slices.ContainsFunc(node.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == "tls" }) {
		t.Error("the node's container mounts the Secret with the keys of all nodes")
	}
	if slices.Contains(node.Args, "--insecure") {
		t.Errorf("the node's arguments contain --insecure: %q", node.Args)
	}
}
