package plot

import (
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
)

// The charts take and return these types. They are aliases because other modules cannot import their packages.

// Figure is a chart that can be rendered in several formats. Its fields are Name (the base name of its files), Title
// and Alt (the alt text). Its methods SVG, HTML, PNG and CSV render the formats that the package comment lists.
// Its method Named replaces the arm labels in the CSV data with arm names.
type Figure = drawing.Figure

// Unit selects the number format of an axis.
type Unit = drawing.Unit

// Values of Unit.
const (
	UnitMicroseconds   = drawing.Microseconds
	UnitBytes          = drawing.Bytes
	UnitBytesPerSecond = drawing.BytesPerSecond
	UnitPerSecond      = drawing.PerSecond
	UnitCount          = drawing.Count
)

// PanelPoint is a measured point (X, Y) with an interval from Low to High around Y. Low and High are NaN if there is no
// interval, and Y is NaN if nothing was measured. XBound and YBound mark a coordinate that is only a bound.
type PanelPoint = drawing.Point

// Link is the hyperlink of a mark.
type Link = svg.Link
