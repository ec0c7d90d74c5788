package versus

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

const (
	// assumedDrift is allowed for between two results, in the metrics that follow the speed of the host. For reference,
	// the p50 of identical code has differed by 31 to 42% between two days.
	assumedDrift = 0.5
	// driftMin is allowed for in all metrics, including counts and the metrics of faults, which timeouts dominate.
	driftMin = 0.05
	// repeatFactor turns one observed difference into a 95% bound. It is Student's t with one degree of freedom.
	repeatFactor = 12.7
	// hiddenFactor replaces repeatFactor for the part of a difference that the spread of the runs explains. That spread
	// can also hide drift, so the factor is not 0. It is chosen by simulation; see TestDriftIsNotReportedAsDifference.
	hiddenFactor = 4
	// calibrationSpread is the assumed difference between two brief calibrations of an unchanged host.
	calibrationSpread = 0.25
)

// hostChange estimates from the calibrations by which factor the host became slower for an arm: the change in its
// minimum latency that the fsync and loopback times explain. It omits the calibrated transports, because they are code
// under test. The factor is 0 if the change is unknown or within calibrationSpread. fixedUs is the rest of the base's
// minimum latency: mainly injected delays, which do not drift.
func hostChange(base, fresh *result.Result, arm *result.Arm) (factor, fixedUs float64) {
	cost := func(r *result.Result) float64 {
		switch c := r.Calibration; {
		case c.RTTUs.P50 == nil || c.FsyncUs.P50 == nil || len(r.Manifest.Service) > 0: // a service has its own hosts
			return 0
		case arm.Durability == result.DurabilityFsync:
			return 2**c.RTTUs.P50 + *c.FsyncUs.P50
		default:
			return 2 * *c.RTTUs.P50
		}
	}
	was := cost(base)
	now := cost(fresh)

	if was > 0 && arm.FloorUs != nil {
		fixedUs = max(0, *arm.FloorUs-was)
	}
	if was > 0 && now > 0 && max(now/was, was/now) > 1+calibrationSpread {
		factor = (fixedUs + now) / (fixedUs + was)
	}
	return factor, fixedUs
}

// checkCalibrations warns if the calibrations of two results differ. A calibration is brief, and differs between
// consecutive results on one host, so a difference never changes an outcome.
func (c *Comparison) checkCalibrations(base, other *result.Result, pairs []pair) {
	name := c.sideOf(other)
	for _, p := range pairs {
		factor, _ := hostChange(base, other, p.base)
		if largest := cmp.Or(c.hostChanges[name], 1); factor > 0 && max(factor, 1/factor) > max(largest, 1/largest) {
			c.hostChanges[name] = factor
		}
	}
	if was, now := storageClass(base), storageClass(other); was != now && hasStorage(base) == hasStorage(other) {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the calibration rates the storage of %s as %s, not %s", name, now, was))
	}
}

// storageClass returns the storage verdict without its reason, which can contain a measured time.
func storageClass(r *result.Result) string {
	for _, class := range []string{result.StorageHonest, result.StorageSuspicious, result.StorageUnstable} {
		if strings.HasPrefix(r.Manifest.Storage, class) {
			return class
		}
	}
	return "unknown"
}

// hasStorage reports whether the host is configured to persist data. The other storage classes depend on timing.
func hasStorage(r *result.Result) bool { return storageClass(r) != result.StorageUnstable }

// allowForDrift sets the drift of a row that compares two results. fixedUs comes from hostChange. floorError is the
// half-width of the confidence interval of r.Floor.
func (r *Row) allowForDrift(fixedUs, floorError float64) {
	r.drift = driftMin
	if r.unit() == "run" && r.Key.Definition().Unit != metric.Count {
		r.drift = assumedDrift
		latency := r.Key.Definition().Unit.IsTime() && (!r.secondary() || r.Key.Part())
		if us := r.undisturbed.Base.Mean(); latency && us > fixedUs {
			r.drift = max(driftMin, assumedDrift*(1-fixedUs/us))
		}
	}
	if !math.IsNaN(r.Floor) {
		bound := repeatFactor*max(0, r.Floor-floorError) + hiddenFactor*floorError
		r.drift = max(driftMin, r.Floor, min(r.drift, bound, repeatFactor*r.Floor))
	}
}

// driftSentences describes what is known about the drift between the results, and how to avoid it.
func (c *Comparison) driftSentences() []string {
	assumed := false
	found := false
	for i := range c.Rows {
		r := &c.Rows[i]
		found, assumed = found || r.drift > 0, assumed || (r.drift > 0 && math.IsNaN(r.Floor))
	}

	if !found || c.interleaved {
		return nil
	}

	text := "The drift of the host is estimated from one repeat of the base"
	if assumed {
		text = "The drift of the host between the results is unknown (`--noise-floor` estimates it). " +
			"A limit that passes assumes that there was no drift"
	}

	return []string{text + ".", "The table's intervals include the drift, which more runs do not reduce. " +
		"The percentages of a limit do not include it. For a paired " +
		"comparison, use `raftmark ab` (builds) or `raftmark bench -L` (settings)."}
}
