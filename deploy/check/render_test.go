package check

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// objects maps "kind name" to a decoded Kubernetes object.
type objects map[string]any

// add decodes a document strictly: unknown and duplicate fields are errors.
func (o objects) add(document []byte) error {
	var head struct {
		metav1.TypeMeta   `json:",inline"`
		metav1.ObjectMeta `json:"metadata"`
	}
	if err := yaml.Unmarshal(document, &head); err != nil {
		return err
	}

	var object any
	switch head.APIVersion + " " + head.Kind {
	case "v1 Service":
		object = new(corev1.Service)
	case "v1 Secret":
		object = new(corev1.Secret)
	case "v1 Pod":
		object = new(corev1.Pod)
	case "apps/v1 StatefulSet":
		object = new(appsv1.StatefulSet)
	case "batch/v1 Job":
		object = new(batchv1.Job)
	case "networking.k8s.io/v1 NetworkPolicy":
		object = new(networkingv1.NetworkPolicy)
	case "policy/v1 PodDisruptionBudget":
		object = new(policyv1.PodDisruptionBudget)
	default:
		return fmt.Errorf("%s %s: unknown kind", head.APIVersion, head.Kind)
	}

	name := head.Kind + " " + head.Name
	if err := yaml.UnmarshalStrict(document, object); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if o[name] != nil {
		return fmt.Errorf("%s: duplicate object", name)
	}

	o[name] = object
	return nil
}

// kustomize renders directories of deploy/kubernetes.
func kustomize(t *testing.T, dirs ...string) objects {
	t.Helper()
	decoded := objects{}
	for _, dir := range dirs {
		resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).
			Run(filesys.MakeFsOnDisk(), "../kubernetes/"+dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range resources.Resources() {
			document, err := r.AsYAML()
			if err == nil {
				err = decoded.add(document)
			}
			if err != nil {
				t.Errorf("%s: %v", dir, err)
			}
		}
	}
	return decoded
}

// helm renders the chart as a release with the name raftmark. Like helm template, it cannot read a cluster.
func helm(t *testing.T, values map[string]any) objects {
	t.Helper()
	rendered, err := renderChart(t.Context(), values)
	if err != nil {
		t.Fatal(err)
	}
	return decodeChart(t, rendered)
}

func decodeChart(t *testing.T, files map[string]string) objects {
	t.Helper()
	decoded := objects{}
	for file, text := range files {
		for document := range strings.SplitSeq(text, "\n---\n") {
			if !strings.HasSuffix(file, ".yaml") || strings.TrimSpace(document) == "" {
				continue
			}
			if err := decoded.add([]byte(document)); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
	return decoded
}

func renderChart(ctx context.Context, values map[string]any) (map[string]string, error) {
	chart, err := loader.Load("../helm/raftmark")
	if err != nil {
		return nil, err
	}
	release := common.ReleaseOptions{Name: "raftmark", Namespace: "default", Revision: 1, IsInstall: true}
	renderValues, err := util.ToRenderValues(chart, values, release, common.DefaultCapabilities)
	if err != nil {
		return nil, err
	}
	return engine.Engine{Strict: true}.RenderWithContext(ctx, chart, renderValues)
}
