package storage

// TableWork counts an engine's background flushes and compactions since it was opened. Writes do not wait for this
// work, but compete with it for the disk.
type TableWork struct {
	Flushes uint64 // memtable flushes
	Merges  uint64 // table compactions, including moves
}

// Add returns the field-wise sum of w and other.
func (w TableWork) Add(other TableWork) TableWork {
	return TableWork{Flushes: w.Flushes + other.Flushes, Merges: w.Merges + other.Merges}
}
