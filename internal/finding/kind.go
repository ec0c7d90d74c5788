package finding

// Severities, as in package result.
const (
	unsafe   = "unsafe"
	invalid  = "invalid"
	overload = "overload"
	warning  = "warning"
	note     = "note"
)

// Kind describes all findings that share a code.
type Kind struct {
	Code     string
	Severity string // the default severity
	// Noise is set if interference on the host causes the finding. Symptom is set if overload can cause it.
	Noise, Symptom  bool
	Message, Advice string
	// OfLoadHost is set if the finding concerns the load generator's host. With remote nodes, it then names that host.
	OfLoadHost bool
	// AdviceOnHosts, if not empty, replaces Advice in a finding that names a host.
	AdviceOnHosts string
	// old holds the message templates, or their prefixes, that earlier releases stored in results. If you reword a
	// message, add its previous template here.
	old []string
}

// Of returns the kind with the given code, or the zero Kind if the code is unknown.
func Of(code string) Kind {
	for i := range catalog {
		if catalog[i].Code == code {
			return catalog[i]
		}
	}
	return Kind{}
}

// Catalog returns all kinds. The caller must not modify them.
func Catalog() []Kind { return catalog }
