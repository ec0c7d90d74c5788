package check

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// defaultStrategy is the API server's default updateStrategy. It applies to a StatefulSet installed with chart 0.1.0,
// because that chart does not set the field.
const defaultStrategy = `{"type":"RollingUpdate","rollingUpdate":{"partition":0}}`

// fakeAPIServer is a fake API server with the StatefulSet db in the namespace prod. The zero value has no StatefulSet.
type fakeAPIServer struct {
	dynamic.NamespaceableResourceInterface
	strategy  string
	operation string // Helm's operation in managedFields: "Apply" (server-side) or "Update" (client-side)
	namespace string // namespace of the current request
}

func (s fakeAPIServer) json() []byte {
	return fmt.Appendf(nil, `{"apiVersion":"apps/v1","kind":"StatefulSet","spec":{"updateStrategy":%s},
		"metadata":{"managedFields":[{"manager":"helm","operation":%q},{"manager":"other","operation":"Update"}]}}`,
		s.strategy, s.operation)
}

func (s fakeAPIServer) GetClientFor(_, _ string) (dynamic.NamespaceableResourceInterface, bool, error) {
	return s, true, nil
}

func (s fakeAPIServer) Namespace(name string) dynamic.ResourceInterface {
	s.namespace = name
	return s
}

func (s fakeAPIServer) Get(
	_ context.Context, name string, _ metav1.GetOptions, _ ...string,
) (*unstructured.Unstructured, error) {
	if s.strategy == "" || s.namespace != "prod" || name != "db" {
		return nil, apierrors.NewNotFound(appsv1.Resource("statefulsets"), name)
	}
	object := new(unstructured.Unstructured)
	return object, object.UnmarshalJSON(s.json())
}

// renderUpgrade renders the StatefulSet as helm upgrade does in the given Helm version.
func renderUpgrade(t *testing.T, version string, apiServer fakeAPIServer) (string, error) {
	t.Helper()
	chart, err := loader.Load("../helm/raftmark")
	if err != nil {
		t.Fatal(err)
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.HelmVersion.Version = version
	release := common.ReleaseOptions{Name: "db", Namespace: "prod", Revision: 2, IsUpgrade: true}
	renderValues, err := util.ToRenderValues(chart, map[string]any{"secure": false}, release, capabilities)
	if err != nil {
		t.Fatal(err)
	}
	files, err := engine.RenderWithClientProvider(chart, renderValues, apiServer)
	return files["raftmark/templates/stateful_set.yaml"], err
}

// checkPatch applies a patch to a StatefulSet installed with chart 0.1.0 and checks the resulting update strategy. The
// API server rejects the type OnDelete if the rollingUpdate field is still set.
func checkPatch(t *testing.T, patch []byte) {
	t.Helper()
	var statefulSet appsv1.StatefulSet
	patched, err := strategicpatch.StrategicMergePatch(fakeAPIServer{strategy: defaultStrategy}.json(), patch, statefulSet)
	if err == nil {
		err = json.Unmarshal(patched, &statefulSet)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := statefulSet.Spec.UpdateStrategy; got.Type != appsv1.OnDeleteStatefulSetStrategyType ||
		got.RollingUpdate != nil {
		t.Errorf("got update strategy %v, want OnDelete without rollingUpdate", &got)
	}
}

// TestClientSideUpgradeRemovesRollingUpdate computes the same three-way merge patch as Helm 3 and kubectl apply.
func TestClientSideUpgradeRemovesRollingUpdate(t *testing.T) {
	apiServer := fakeAPIServer{strategy: defaultStrategy, operation: "Update"}
	chart, err := renderUpgrade(t, "v3.19.0", apiServer)
	if err != nil {
		t.Fatal(err)
	}

	serveManifests, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(),
		"../kubernetes/serve")
	if err != nil {
		t.Fatal(err)
	}

	manifests := map[string]string{"helm": chart, "kustomize": ""}
	for _, r := range serveManifests.Resources() {
		if r.GetKind() == "StatefulSet" {
			manifests["kustomize"] = r.MustYaml()
		}
	}

	schema, err := strategicpatch.NewPatchMetaFromStruct(appsv1.StatefulSet{})
	if err != nil {
		t.Fatal(err)
	}

	for name, manifest := range manifests {
		t.Run(name, func(t *testing.T) {
			modified, err := yaml.YAMLToJSON([]byte(manifest))
			if err != nil {
				t.Fatal(err)
			}
			original := []byte(`{"spec":{}}`) // the previous manifest had no updateStrategy
			patch, err := strategicpatch.CreateThreeWayMergePatch(original, modified, apiServer.json(), schema, true)
			if err != nil {
				t.Fatal(err)
			}
			checkPatch(t, patch)
		})
	}
}

func TestServerSideUpgradeErrorIncludesPatchCommand(t *testing.T) {
	_, err := renderUpgrade(t, "v4.2.0", fakeAPIServer{strategy: defaultStrategy, operation: "Apply"})
	_, patch, ok := strings.Cut(fmt.Sprint(err), "\n  kubectl patch statefulset db --namespace prod -p '")
	if !ok {
		t.Fatalf("got %v, want an error with the kubectl command", err)
	}
	checkPatch(t, []byte(strings.TrimSuffix(patch, "'")))
}

func TestUpgradeSucceedsWithoutStrategyConflict(t *testing.T) {
	for name, c := range map[string]struct {
		version   string
		apiServer fakeAPIServer
	}{
		"Helm 3 after Helm 4": {"v3.19.0", fakeAPIServer{strategy: defaultStrategy, operation: "Apply"}},
		"Helm 4 after Helm 3": {"v4.2.0", fakeAPIServer{strategy: defaultStrategy, operation: "Update"}},
		"already patched":     {"v4.2.0", fakeAPIServer{strategy: `{"type":"OnDelete"}`, operation: "Apply"}},
		"no StatefulSet":      {"v4.2.0", fakeAPIServer{}},
	} {
		if _, err := renderUpgrade(t, c.version, c.apiServer); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
