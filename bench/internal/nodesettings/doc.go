// Package nodesettings records the settings that the measured code really used: in node processes, in the benchmark's
// own process, or in the endpoints of a transport benchmark.
//
//	server.Status    ──► Record.Add        ─┬─► Groups     node_settings of summary.json
//	server.RuntimeOf ──► Record.AddRuntime ─┴─► Warnings   capped buffers and missing offloads
package nodesettings
