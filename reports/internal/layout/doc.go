// Package layout implements the report layout that all experiments share. Each kind of experiment supplies its content
// as a [Chapter]. A report contains, in order:
//
//	finding     the title, the scenario's description, at most two sentences, and the table of arms or the key numbers
//	status      the verdict, and at most three caveats (see [Caveats])
//	charts      at most four, or one in a comparison
//	conditions  the setup: placement, cluster, durability, load, injected impairments and non-default settings
//	sections    Ratios, the chapter's tables and sections, Validity, Method and Data
//
// The finding of a comparison comes from package answer, and that of a single arm from its chapter.
//
// If only some arms of a result are invalid, the report states the findings of the others; see [Content].
package layout
