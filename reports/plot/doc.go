// Package plot draws the charts of a report from plain data. It does not read result directories. Most
// constructors are thin wrappers around the primitives in internal/view/chart. New charts should use those directly.
//
//	WaitDots, Slowest, OutageCDF, FaultDots, FaultOverlay, PhaseStack, Spectrum, LatencyTimeline, ThroughputTimeline,
//	Calibration, Course, Elections, Frontier, Restarts, Panels, Concurrency, Ratios, LaneDelays, Saturation,
//	SpaceTimeDiagram, LatencyHeatMap, ResponseScatter, ConfigMap, DuelMap, ServerWaits
//	      │ data
//	      ▼
//	   Figure ──► SVG                a standalone file with a white background
//	          ──► HTML               responsive markup that takes its colors from the page
//	          ──► PNG                a raster image for pasting into other documents
//	          ──► CSV                the plotted data
//
// # Invariants
//
//  1. The same data give the same bytes: the output does not depend on the time, map order or random identifiers.
//  2. The title states the unit, the sample size and the kind of latency. Panels that are compared share their scales.
//  3. In an idle interval, a rate is drawn as zero and a latency as a gap. No line crosses unmeasured values.
//  4. Colours come from the Okabe–Ito palette, and each series also differs in its dash pattern or label.
//  5. Text never shrinks. In HTML output, lines stretch to the available width, and labels and marks keep their size.
package plot
