package hookfs

// Kind is a kind of file system operation.
type Kind uint8

// The kinds of operation. Create and the kinds listed after it modify or sync stored data.
const (
	Open Kind = iota
	List
	Stat
	Read
	Create
	Write
	Allocate
	Sync
	Link
	Rename
	Remove
	MakeDir
	Lock
)

// String returns the kind's name.
func (k Kind) String() string {
	return [...]string{
		"open", "list", "stat", "read", "create", "write", "allocate", "sync", "link", "rename", "remove", "mkdir", "lock",
	}[k]
}

// Changes reports whether an operation of kind k modifies or syncs stored data.
func (k Kind) Changes() bool { return k >= Create }

// Hook intercepts operations. It must be safe for concurrent use.
type Hook interface {
	// Before decides the outcome of an operation. For a link or rename, path is the new name. The path of a directory that
	// is created or opened ends in a slash.
	Before(kind Kind, path string) Verdict
	// After is called once the operation has completed or been skipped.
	After()
}

// Verdict is a hook's decision about an operation. The zero value lets the operation proceed.
type Verdict struct {
	Skip bool  // skip the operation and return Err, which may be nil
	Half bool  // write only half of the bytes and return Err
	Err  error // used with Skip or Half
}
