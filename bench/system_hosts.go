package bench

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/finding"
)

// planCopies sets the local files that the hosts get, if the nodes run on remote hosts.
func (all descriptions) planCopies(o Options) (err error) {
	if !scenario.Remote(o.Scenario) {
		return nil
	}

	var secrets []string // of all systems and arms, because they may share a directory
	arms := map[*systemfile.File][]map[string]string{}
	for _, d := range all {
		secrets = append(secrets, d.file.SecretFiles(d.arm.Scenario.Vars)...)
		arms[d.file] = append(arms[d.file], d.arm.Scenario.Vars)
	}

	for i := range all {
		d := &all[i]
		wanted := systemfile.CopyOptions{Arms: arms[d.file], Secrets: distinct(secrets), LoadHost: true}
		if o.LoadHost != "" { // first, so that its error has the complete line to add
			if d.loadHostCopies, err = d.file.Copies(wanted); err != nil {
				return err
			}
		}

		wanted.LoadHost = false
		if d.nodeCopies, err = d.file.Copies(wanted); err != nil {
			return err
		}
	}
	return nil
}

// describeCopies returns one line for each system and each host that gets local files.
func (all descriptions) describeCopies(nodeHosts []result.Host, loadHost string) (lines []string) {
	for _, d := range all {
		describe := func(host string, copies []systemfile.Copy) {
			var names []string
			for _, c := range copies {
				names = append(names, c.String())
			}

			line := fmt.Sprintf("copies for %s on %s: %s", d.file.Name, host, strings.Join(names, ", "))
			if len(copies) > 0 && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}

		for _, h := range nodeHosts[:d.product.Nodes] {
			describe(h.Name, d.nodeCopies)
		}
		describe("load host "+loadHost, d.loadHostCopies)
	}
	return lines
}

// deploy prepares the hosts for the system of each arm, and records the versions that they have.
func (all descriptions) deploy(ctx context.Context, on *hosts.Hosts) error {
	for i := range all {
		d := &all[i]
		versions, err := on.Deploy(ctx, d.file, d.arm.Scenario.Vars, d.nodeCopies, d.product.Nodes)
		if err != nil {
			return err
		}

		d.hostVersions = versions
		version := strings.Join(distinct(versions), " and ")
		d.product.Version = func(context.Context) (string, error) { return version, nil }
	}
	return nil
}

func distinct(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }

// ports returns the maximum number of ports per node.
func (all descriptions) ports() (most int) {
	for _, d := range all {
		most = max(most, d.product.Ports)
	}
	return most
}

// systemPorts describes the ports that the systems open on the hosts.
func (all descriptions) systemPorts(on *hosts.Hosts) (lines []string) {
	for _, d := range all {
		if own := on.SystemPorts(d.file.Name, d.file.Ports()); !slices.Contains(lines, own[0]) {
			lines = append(lines, own...)
		}
	}
	return lines
}

// versionsByHost lists the versions of a system, as in "3.5.1 on vm1, 3.5.2 on vm2".
func versionsByHost(versions []string, all []result.Host) string {
	parts := make([]string, len(versions))
	for i, version := range versions {
		parts[i] = version + " on " + all[i].Name
	}
	return strings.Join(parts, ", ")
}

// versionWarnings returns a warning for each system whose version differs between the hosts.
func (all descriptions) versionWarnings(on []result.Host) (warnings []result.Finding) {
	warned := map[string]bool{}
	for _, d := range all {
		values := finding.Values{"system": d.file.Name, "versions": versionsByHost(d.hostVersions, on)}
		if key := fmt.Sprint(values); len(distinct(d.hostVersions)) > 1 && !warned[key] {
			warned[key] = true
			warnings = append(warnings, result.NewFinding(finding.SystemVersionsDiffer, 0, values))
		}
	}
	return warnings
}

// carriedSystems is what the load host needs to load the system files.
type carriedSystems struct {
	Files []string          `json:"files,omitempty"` // as in Options.SystemFiles, on the load host
	Env   map[string]string `json:"env,omitempty"`   // the variables that hold the passwords
}

// carry copies the system files to the load host, and checks that their clients can run there.
func (all descriptions) carry(ctx context.Context, to *agent.Client) (c carriedSystems, err error) {
	if len(all) == 0 {
		return c, nil
	}

	c.Env = map[string]string{}
	files := map[string]bool{}
	for _, d := range all {
		there, err := d.file.DeployClient(ctx, to.NodeHost(), d.arm.Scenario.Vars, d.loadHostCopies)
		if err != nil {
			return c, err
		}
		files[there] = true

		if name := d.file.PasswordEnv(); name != "" && os.Getenv(name) != "" {
			c.Env[name] = os.Getenv(name)
		}
	}

	c.Files = slices.Sorted(maps.Keys(files))
	return c, nil
}

// checkLoadHost returns an error if the clients of the systems cannot run on the load host.
func (o Options) checkLoadHost(ctx context.Context, all descriptions) error {
	if o.LoadHost == "" || len(all) == 0 {
		return nil
	}

	there, err := o.reachLoadHost(ctx)
	if err != nil {
		return err
	}
	defer there.Close()

	_, err = all.carry(ctx, there)
	return err
}
