package bench

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// CheckSystems performs the preflight checks of [Run], without starting or changing a node. With Options.Service, it
// returns the servers that it found. Otherwise it verifies that this host can start every arm and inject the faults.
// [CheckHosts] does so for remote nodes.
func CheckSystems(ctx context.Context, o Options) ([]system.Found, error) {
	o = o.placed()
	if o.Resume {
		e, unlock, err := openEarlier(o.Dir)
		if err != nil {
			return nil, err
		}
		defer unlock()
		if err := e.checkOptions(o); err != nil {
			return nil, fmt.Errorf("resume %s: %w", o.Dir, err)
		}
	}

	all, err := o.loadSystems()
	if err != nil {
		return nil, err
	}

	if o.Service == nil {
		_, err := o.fitToHost(ctx, all)
		return nil, err
	}

	servers, err := o.connect(ctx, all)
	if err != nil {
		return nil, err
	}
	defer servers.Close()
	return servers.Found(), nil
}

// described holds an arm and the system under test that its system file defines.
type described struct {
	arm     scenario.Arm
	file    *systemfile.File
	product product.Product

	hostVersions []string // the system's version on each remote host; see deploy

	// The local files that remote hosts get; see planCopies.
	nodeCopies, loadHostCopies []systemfile.Copy
}

// descriptions has one entry per arm. It is empty if the experiment uses no system files.
type descriptions []described

// loadSystems loads the system files, and validates them against each arm.
func (o Options) loadSystems() (all descriptions, err error) {
	s := o.Scenario
	n := len(o.SystemFiles)
	tasks, _ := product.ParseTasks(s.Load.Maintenance)
	switch {
	case s.Placement != scenario.PlacementTestbed && (len(tasks) > 0 || s.Axes["load.maintenance"] != nil):
		return nil, errors.New("load.maintenance: needs a system file (--system), and does not work with --targets")
	case n == 0 && (s.Placement == scenario.PlacementTestbed || len(s.Vars) > 0):
		return nil, errors.New("system file: missing; name it with --system")
	case n == 0 && (s.Routing != "" || s.Axes[scenario.AxisRouting] != nil):
		return nil, errors.New("routing: needs a system file; name it with --system")
	case n == 0:
		return nil, nil
	case s.Placement != scenario.PlacementTestbed && (o.Service == nil || n > 1):
		return nil, fmt.Errorf("system file: needs placement %s, or one file with --targets", scenario.PlacementTestbed)
	}

	files, err := loadSystemFiles(o.SystemFiles)
	if err != nil {
		return nil, err
	}

	arms, err := scenario.Arms(s)
	if err != nil {
		return nil, err
	}

	for _, arm := range arms {
		d := described{arm: arm, file: files[0]}
		if s.Placement == scenario.PlacementTestbed {
			i := slices.IndexFunc(files, func(f *systemfile.File) bool { return f.Name == arm.Scenario.System })
			if i < 0 {
				return nil, fmt.Errorf("system %s: no system file has this name; add it to --system", arm.Scenario.System)
			}
			d.file = files[i]
			d.arm.Scenario.Vars = ownVars(s, d.arm.Scenario.Vars, d.file, files)
		}
		if err := d.resolve(o.Service); err != nil {
			return nil, err
		}
		all = append(all, d)
	}

	return all, errors.Join(unusedAxes(s, files), all.planCopies(o))
}

// ownVars omits the variables that only the other files declare, unless they are axes of s.
func ownVars(s Scenario, vars map[string]string, own *systemfile.File, all []*systemfile.File) map[string]string {
	vars = maps.Clone(vars)
	maps.DeleteFunc(vars, func(name, _ string) bool {
		declares := func(f *systemfile.File) bool { _, ok := f.Vars()[name]; return ok }
		return !declares(own) && slices.ContainsFunc(all, declares) && s.Axes[name] == nil && s.Axes["vars."+name] == nil
	})
	return vars
}

// unusedAxes returns an error if the scenario varies a variable that no file uses, because its arms would be identical.
func unusedAxes(s Scenario, files []*systemfile.File) error {
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		name, ok := scenario.Variable(s, key)
		if key == scenario.AxisRouting { // it sets a variable if the files declare one
			ok = !slices.ContainsFunc(files, func(f *systemfile.File) bool { _, has := f.Vars()[key]; return !has })
		}
		if ok && len(s.Axes[key]) > 1 && !slices.ContainsFunc(files, func(f *systemfile.File) bool { return f.Uses(name) }) {
			return fmt.Errorf("%s: axis %s: no command or request uses {{%s}}, so the arms would be identical",
				files[0].Position("vars."+name), key, name)
		}
	}
	return nil
}

func loadSystemFiles(names []string) (files []*systemfile.File, err error) {
	for _, name := range names {
		file, err := systemfile.Load(name)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(files, func(f *systemfile.File) bool { return f.Name == file.Name }); i >= 0 {
			return nil, fmt.Errorf("system files %s and %s are both named %s: give each its own name", names[i], name,
				file.Name)
		}
		files = append(files, file)
	}
	return files, nil
}

// resolve sets d.product from the system file, using the arm's variables and cluster size.
func (d *described) resolve(service *Service) (err error) {
	s := &d.arm.Scenario
	declared := d.file.Vars()
	s.Vars, s.Routing = d.file.Settings(s.Vars, s.Routing)
	for _, name := range slices.Sorted(maps.Keys(s.Vars)) {
		if _, ok := declared[name]; ok {
			continue
		}
		why := "is neither an axis nor a variable of system " + d.file.Name
		if slices.Contains(scenario.AxisKeys(), name) || strings.HasPrefix(name, "node.") {
			why = "applies only to raftmark's own nodes, and is not a variable of system " + d.file.Name
		}
		if axis := scenario.AxisFor(name); axis != "" {
			if _, variable := scenario.Variable(*s, axis); !variable {
				return fmt.Errorf("%s %s; did you mean the axis %s?", name, why, axis)
			}
		}
		if len(declared) == 0 {
			return fmt.Errorf("%s %s, which has no vars", name, why)
		}
		return fmt.Errorf("%s %s; its vars are %s", name, why, strings.Join(slices.Sorted(maps.Keys(declared)), ", "))
	}

	d.product, err = d.file.Product(s.Vars)
	if err != nil {
		return err
	}
	d.product.Nodes = s.Nodes
	if s.Leader != "" && d.product.LeaderUnknown {
		return fmt.Errorf("leader is %s: must be left out, because system %s has no leader query", s.Leader, d.file.Name)
	}

	if service != nil { // the system file does not describe the configuration of external servers
		d.product.Promise = ""
		d.product.Renewal = max(d.product.Renewal, scenario.FaultWithin(*s))
		d.product.LeaderUnknown = d.product.LeaderUnknown && service.LeaderOf == ""
	}

	errs := []error{d.product.Route(s.Routing), d.product.CheckTasks(s.Load.Maintenance)}
	if s.Load.IncrShare > 0 {
		errs = append(errs, &scenario.FieldError{
			Field: "load.incr_share",
			Value: s.Load.IncrShare,
			Bound: "0 with a system file",
		})
	}
	if s.Load.CASShare > 0 && !d.file.Supports(loadgen.CAS) {
		errs = append(errs, &scenario.FieldError{
			Field: "load.cas_share",
			Value: s.Load.CASShare,
			Bound: fmt.Sprintf("0, because system %s has no cas request", d.file.Name),
		})
	}
	if service != nil && service.Endpoint != "" {
		d.product.Routing = product.RouteEndpoint
		if s.Routing != "" {
			return fmt.Errorf("routing is %q: must be left out with --endpoint, which receives the whole load", s.Routing)
		}
	}

	if s.Safety == nil { // a safety search times nothing, so its faults may hit the nodes in turn
		errs = append(errs, testbed.CheckLeaderKnown(d.product, faultKinds(*s)))
	}
	for _, kind := range faultKinds(*s) {
		if why := testbed.Unsupported(d.product, kind); why != "" && s.Safety == nil { // see fitSafety
			errs = append(errs, fmt.Errorf("fault %s: %s", kind, why))
		}
	}
	return errors.Join(errs...)
}

// fitToHost checks that this host can run the systems and inject the faults. It removes the optional parts that it
// cannot, and returns a finding for each.
func (o *Options) fitToHost(ctx context.Context, all descriptions) (omitted []result.Finding, err error) {
	if omitted, err = o.fitSafety(ctx, all); err == nil {
		err = o.preflight(ctx)
	}
	if err != nil || o.Scenario.Placement != scenario.PlacementTestbed {
		return omitted, err
	}

	for _, d := range all {
		switch {
		case !scenario.Remote(o.Scenario):
			err = testbed.Installed(d.product)
		case o.LoadHost == "": // the hosts check their own programs
			err = d.file.CheckClient(ctx, d.arm.Scenario.Vars)
		}
		if err != nil {
			return nil, err
		}
	}

	return omitted, testbed.Unavailable(ctx, faultKinds(o.Scenario))
}

// planned returns the time to add to [Scenario.Planned] for these systems. Each trial adds the random delay before its
// fault, and a failover that takes at least one leadership renewal period.
func (all descriptions) planned() (more time.Duration) {
	for _, d := range all {
		if d.arm.Scenario.Safety != nil {
			continue // its duration is fixed
		}
		for _, plan := range d.arm.Scenario.Faults {
			more += time.Duration(d.arm.Scenario.Runs*plan.Trials) * d.product.Renewal * 3 / 2
		}
	}
	return more
}

// resumeSystems replaces describeSystems in a resumed experiment, whose manifest already has the systems.
func (b *bench) resumeSystems(ctx context.Context) error {
	for i, d := range b.systems {
		b.Arms[i].Product = &d.product
		version, err := d.product.Version(ctx)
		if was := b.manifest.Systems[i].Version; err == nil && version != was {
			err = fmt.Errorf("its version is %q, and was %q", version, was)
		}
		if err == nil {
			err = b.storeSystemFile(i)
		}
		if err != nil {
			return fmt.Errorf("system %s: %w", d.file.Name, err)
		}
	}
	return nil
}

// storeSystemFile copies an arm's system file into the result, unless an earlier arm has the same file.
func (b *bench) storeSystemFile(arm int) error {
	file := b.systems[arm].file
	if slices.ContainsFunc(b.systems[:arm], func(d described) bool { return d.file == file }) {
		return nil
	}
	return b.Writer.WriteSystemFile(file.Name, file.Text())
}

// describeSystems copies the system files into the result, calibrates their client drivers, and adds each arm's system
// to the manifest.
func (b *bench) describeSystems(ctx context.Context) error {
	type client struct{ system, driver string }
	drivers := map[client]systemfile.Calibration{}
	for i, d := range b.systems {
		s := d.arm.Scenario
		p := d.product
		s.Faults = b.Scenario.Faults // see fitSafety
		b.Arms[i].Product = &p
		key := client{d.file.Name, d.file.Driver(s.Vars)}
		driver, ok := drivers[key]
		if !ok {
			err := b.storeSystemFile(i)
			if err == nil {
				limited, cancel := context.WithTimeout(ctx, max(30*time.Second, time.Duration(s.Trial.Recover)))
				driver, err = d.file.Calibrate(limited, s.Vars) // this includes the start of a client process
				cancel()
			}
			if err != nil {
				return fmt.Errorf("system %s: %w", d.file.Name, err)
			}
			drivers[key] = driver
		}

		disclosed := d.file.Disclosure()
		one := result.System{
			Arm:           d.arm.Name,
			Name:          d.file.Name,
			Title:         p.Title,
			HostVersions:  d.hostVersions,
			File:          result.SystemFile(d.file.Name),
			Vars:          map[string]string{},
			Promise:       p.Promise,
			Features:      disclosed.Features,
			Tuning:        disclosed.Tuning,
			FlushBytes:    disclosed.FlushBytes,
			EntryBytes:    disclosed.EntryBytes,
			LeaderUnknown: p.LeaderUnknown,
			Routing:       p.Routing,
			FUSE:          sut.OnDisks(s),
			Lab:           scenario.InLab(b.Scenario),
			Driver:        driver.Driver,
			DriverP50Us:   microseconds(driver.P50),
			DriverP99Us:   microseconds(driver.P99),
			DriverMaxPerS: driver.MaxRate,
			DriverCovers:  driver.Covers,
		}

		if s.Safety != nil {
			one.Routing = "pinned"
		}

		maps.Copy(one.Vars, d.file.Vars())
		maps.Copy(one.Vars, s.Vars)
		if s.Placement == scenario.PlacementTestbed {
			var err error
			one.Version, err = p.Version(ctx)
			if err != nil {
				return fmt.Errorf("system %s: %w", d.file.Name, err)
			}
		}
		b.manifest.Systems = append(b.manifest.Systems, one)
	}

	return nil
}

func microseconds(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1000 }

// systemFindings returns the warnings about the system file of an arm.
func systemFindings(systems []result.System, arm *experiment.Arm, sum *result.Arm) (findings []result.Finding) {
	i := slices.IndexFunc(systems, func(s result.System) bool { return s.Arm == arm.Name })
	if i < 0 {
		return nil
	}

	system := systems[i]
	rate := 0.0
	if sum.Steady != nil {
		rate = sum.Steady.OfferedPerS
	}

	for _, step := range sum.SteadySteps {
		rate = max(rate, step.OfferedPerS)
	}
	for _, p := range sum.Closed {
		rate = max(rate, p.PerS)
	}

	if sum.Saturation != nil {
		for _, p := range sum.Saturation.Points {
			rate = max(rate, p.OfferedPerS)
		}
	}
	if rate > finding.DriverShareMax*system.DriverMaxPerS {
		findings = append(findings, result.NewFinding(finding.DriverLimit, 0,
			finding.Values{"rate": rate, "limit": system.DriverMaxPerS, "driver": system.Driver}))
	}

	return findings
}
