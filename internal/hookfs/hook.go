package hookfs

// Kind is a kind of operation on a file system.
type Kind uint8

// The kinds. Those from Create on change what is stored, or make it durable.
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

// Changes reports whether an operation of kind k changes what is stored, or makes it durable.
func (k Kind) Changes() bool { return k >= Create }

// Hook is asked about operations. It may be called from any goroutine.
type Hook interface {
	// Before says what becomes of an operation. Of one with two names path is the new one; that of a folder that is
	// made or opened ends in a slash.
	Before(kind Kind, path string) Verdict
	// After is called when it was done, or was not to be.
	After()
}

// Verdict says what becomes of an operation. Of the zero Verdict it is done.
type Verdict struct {
	Skip bool  // it is not done, and returns Err, which may be nil
	Half bool  // a write writes half of its bytes, and returns Err
	Err  error // of these
}
