package valid

import "testing"

func TestValidationReportsEveryError(t *testing.T) {
	var f Errors
	f.Between("low", 1, 1, 3)
	f.Between("high", 3, 1, 3)
	OneOf(&f, "sync", "none", "fsync", "none")
	if err := f.Err(); err != nil {
		t.Fatal(err)
	}
	f.Between("nodes", 4, 1, 3)
	OneOf(&f, "sync", "x", "fsync", "none")
	const want = "nodes: 4, want 1 to 3\nsync: \"x\", want one of fsync, none"
	if err := f.Err(); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
