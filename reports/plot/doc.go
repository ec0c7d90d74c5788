// Package plot draws the charts of a report from plain data. It does not read result directories. Each chart is a
// function, such as [OutageCDF] or [Spectrum], in a file named after it. It combines the primitives of package drawing.
//
//	Figure ──► SVG                a standalone file with a white background
//	       ──► HTML               responsive markup that takes its colors from the page
//	       ──► PNG                a raster image for pasting into other documents
//	       ──► CSV                the plotted data
//
// # Adding a chart to a report
//
//  1. If no chart here fits, add a file with a function that takes plain values and returns a [Figure]. bars.go is a
//     short model. It fills a drawing.Data with the CSV rows and the alt text, and draws with drawing.Lines, Rows
//     or Grid.
//  2. In the chapter below reports/internal, usually in its charts.go, collect the values from the model.Study. Return
//     the chart in a page.Figure with its caption.
//  3. Add that block to the Charts of the chapter's opening, or to one of its sections. The report writes its files.
//  4. Add a check of its CSV file to chartChecks in reports/charts_test.go, and a result that has the chart.
//
// # Invariants
//
//  1. The same data give the same bytes: the output does not depend on the time, map order or random identifiers.
//  2. The title states the unit, the sample size and the kind of latency. Panels that are compared share their scales.
//  3. In an idle interval, a rate is drawn as zero and a latency as a gap. No line crosses unmeasured values.
//  4. Colors come from the Okabe–Ito palette, and each series also differs in its dash pattern or label.
//  5. Text never shrinks. In HTML output, lines stretch to the available width, and labels and marks keep their size.
//  6. A chart covers the same operations, runs and trials as the result's table, including those on a busy host. A mark
//     that represents a value or a run comes from a result.Value. The picture and the CSV file both mark a bound.
//  7. In a CSV file, the unit of a quantity is in the name of its column, or in a column for units.
package plot
