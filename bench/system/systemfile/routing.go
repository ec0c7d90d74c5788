package systemfile

import "maps"

// Settings returns a copy of a scenario's variables, and its routing. If the file declares a variable named routing,
// the scenario's routing sets that variable instead, and the returned routing is empty.
func (f *File) Settings(vars map[string]string, routing string) (map[string]string, string) {
	all := map[string]string{}
	maps.Copy(all, vars)
	if _, declared := f.spec.Vars["routing"]; declared && routing != "" {
		all["routing"], routing = routing, ""
	}
	return all, routing
}
