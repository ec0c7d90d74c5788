// Package trials renders the report content for a cluster under open-loop load, with or without fault injection.
package trials
