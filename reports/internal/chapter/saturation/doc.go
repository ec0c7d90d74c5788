// Package saturation renders the report content for a saturation search, which finds the knee: the highest rate that a
// cluster sustains.
package saturation
