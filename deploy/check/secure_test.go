package check

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic"
)

// fakeNamespace serves the chart's lookups from a set of objects.
type fakeNamespace struct {
	dynamic.NamespaceableResourceInterface
	live objects
	kind string // of the current request
}

func (n fakeNamespace) GetClientFor(_, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	n.kind = kind
	return n, true, nil
}

func (n fakeNamespace) Namespace(string) dynamic.ResourceInterface { return n }

func (n fakeNamespace) List(context.Context, metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	return &unstructured.UnstructuredList{}, nil // the chart ignores the items
}

func (n fakeNamespace) Get(
	_ context.Context, name string, _ metav1.GetOptions, _ ...string,
) (*unstructured.Unstructured, error) {
	object, ok := n.live[n.kind+" "+name]
	if !ok {
		return nil, apierrors.NewNotFound(corev1.Resource(n.kind), name)
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	return &unstructured.Unstructured{Object: content}, err
}

// renderInCluster renders the chart as helm install or helm upgrade does, in a namespace with the live objects.
func renderInCluster(t *testing.T, live objects, upgrade bool, values map[string]any) (objects, error) {
	t.Helper()
	chart, err := loader.Load("../helm/raftmark")
	if err != nil {
		t.Fatal(err)
	}

	release := common.ReleaseOptions{Name: "raftmark", Namespace: "default", IsInstall: !upgrade, IsUpgrade: upgrade}
	renderValues, err := util.ToRenderValues(chart, values, release, common.DefaultCapabilities)
	if err != nil {
		t.Fatal(err)
	}

	files, err := engine.RenderWithClientProvider(chart, renderValues, fakeNamespace{live: live})
	return decodeChart(t, files), err
}

func isSecure(rendered objects) bool {
	args := rendered["StatefulSet raftmark"].(*appsv1.StatefulSet).Spec.Template.Spec.Containers[0].Args
	return !slices.Contains(args, "--insecure") && slices.Contains(args, "--password-file=/secrets/password")
}

func secretsOf(rendered objects) []string {
	others := func(name string) bool { return !strings.HasPrefix(name, "Secret ") }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rendered)), others)
}

func TestNewReleaseIsSecureWithItsOwnSecrets(t *testing.T) {
	seen := map[string]bool{}
	for range 2 {
		rendered, err := renderInCluster(t, nil, false, nil)
		if err != nil || !isSecure(rendered) {
			t.Fatalf("got the error %v, want a secure cluster", err)
		}

		for name, key := range map[string]string{"raftmark-password": "password", "raftmark-admin": "token"} {
			secret, ok := rendered["Secret "+name].(*corev1.Secret)
			if !ok {
				t.Fatalf("got the Secrets %q, want %s", secretsOf(rendered), name)
			}

			value := string(secret.Data[key])
			if len(value) != 64 || seen[value] {
				t.Errorf("%s: got %q, want 64 new random digits", name, value)
			}
			seen[value] = true
			if secret.Annotations["helm.sh/hook"] == "" {
				t.Errorf("%s is not a hook, so the next upgrade would delete it", name)
			}
		}
	}
}

func TestUpgradeKeepsTheSettingAndTheSecrets(t *testing.T) {
	open := helm(t, map[string]any{"secure": false})
	secure, err := renderInCluster(t, nil, false, nil)
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		live       objects
		values     map[string]any
		wantSecure bool
		newSecrets int
	}{
		"open":           {live: open},
		"open, with tcp": {live: open, values: map[string]any{"transport": "tcp"}},
		"secure":         {live: secure, wantSecure: true},
		"switched on":    {live: open, values: map[string]any{"secure": true}, wantSecure: true, newSecrets: 2},
		"switched off":   {live: secure, values: map[string]any{"secure": false}},
	} {
		rendered, err := renderInCluster(t, c.live, true, c.values)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := secretsOf(rendered); isSecure(rendered) != c.wantSecure || len(got) != c.newSecrets {
			t.Errorf("%s: got secure = %v and the new Secrets %q, want %v and %d", name, isSecure(rendered), got,
				c.wantSecure, c.newSecrets)
		}
	}
}

func TestChartAsksForTheSettingThatItCannotRead(t *testing.T) {
	_, withoutCluster := renderChart(t.Context(), nil)
	_, withoutStatefulSet := renderInCluster(t, nil, true, nil)
	_, withTCP := renderInCluster(t, nil, false, map[string]any{"transport": "tcp"})
	for _, err := range []error{withoutCluster, withoutStatefulSet, withTCP} {
		if err == nil || !strings.Contains(err.Error(), "secure=false") {
			t.Errorf("got %v, want an error that names the setting", err)
		}
	}

	if got := secretsOf(helm(t, map[string]any{"secure": true})); len(got) > 0 {
		t.Errorf("helm template: got %q, which would change with each rendering", got)
	}
}
