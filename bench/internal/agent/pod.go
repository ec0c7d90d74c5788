package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"strings"
	"time"
)

// pod is the subset of the Kubernetes Pod object that this package uses.
type pod struct {
	Metadata struct {
		UID    string `json:"uid"`
		Owners []struct {
			Kind string `json:"kind"`
		} `json:"ownerReferences"`
	} `json:"metadata"`
	Spec struct {
		Volumes []struct {
			Name      string          `json:"name"`
			EmptyDir  json.RawMessage `json:"emptyDir,omitempty"`
			Ephemeral json.RawMessage `json:"ephemeral,omitempty"`
		} `json:"volumes"`
		Containers []struct {
			Mounts []struct {
				Name string `json:"name"`
				Path string `json:"mountPath"`
			} `json:"volumeMounts"`
		} `json:"containers"`
	} `json:"spec"`
	Status struct {
		Phase      string `json:"phase"`
		Conditions []struct {
			Type    string `json:"type"`
			Status  string `json:"status"`
			Message string `json:"message"`
		} `json:"conditions"`
	} `json:"status"`
}

// comesBack reports whether a StatefulSet recreates the pod under the same name after a deletion.
func (p *pod) comesBack() bool {
	for _, owner := range p.Metadata.Owners {
		if owner.Kind == "StatefulSet" {
			return true
		}
	}
	return false
}

// keeps reports whether dir is on a volume that outlives the pod.
func (p *pod) keeps(dir string) bool {
	volume := ""
	at := ""
	for _, c := range p.Spec.Containers {
		for _, m := range c.Mounts {
			if strings.HasPrefix(dir+"/", path.Clean(m.Path)+"/") && len(m.Path) > len(at) {
				volume = m.Name
				at = m.Path
			}
		}
	}

	for _, v := range p.Spec.Volumes {
		if v.Name == volume {
			return v.EmptyDir == nil && v.Ephemeral == nil
		}
	}
	return false
}

// lacks returns the reason why the pod is not ready, or "" if it is ready.
func (p *pod) lacks() string {
	why := cmp.Or(p.Status.Phase, "not found")
	for _, c := range p.Status.Conditions {
		if c.Type == "Ready" && c.Status == "True" {
			return ""
		}
		if c.Status == "False" && c.Message != "" {
			why = p.Status.Phase + ", " + c.Message
		}
	}
	return why
}

// Operations on the pod of a host.
const (
	podLook   = "get the pod"
	podDelete = "delete the pod"
)

// askPod gets or deletes the pod of a host with kubectl. It returns the zero pod if the pod does not exist.
func (o Options) askPod(ctx context.Context, do string, h Host) (p pod, err error) {
	if o.throughPod != nil {
		return o.throughPod(do, h)
	}

	name, namespace, _ := h.pod()
	command := strings.Fields(o.kubectl())
	if namespace != "" {
		command = append(command, "-n", namespace)
	}
	if do == podDelete { // force the deletion, as chaos testing tools do
		command = append(command, "delete", name, "--grace-period=0", "--force", "--wait=false")
	} else {
		command = append(command, "get", name, "--ignore-not-found", "--output=json")
	}

	ctx, cancel := context.WithTimeoutCause(ctx, callMax, fmt.Errorf("kubectl timed out after %v", callMax))
	defer cancel()

	var words tailBuffer
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stderr = &words
	cmd.WaitDelay = time.Second
	said, err := cmd.Output()
	switch {
	case ctx.Err() != nil:
		return p, context.Cause(ctx)
	case err != nil:
		return p, errors.New(cmp.Or(words.last(), err.Error()))
	case do == podLook && len(said) > 0:
		err = json.Unmarshal(said, &p)
	}

	return p, err
}
