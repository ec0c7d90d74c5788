package slot

import "testing"

// The expected slots come from the Redis Cluster specification, its reference implementation and redis-server.
func TestOfMatchesRedisClusterHashSlots(t *testing.T) {
	for key, want := range map[string]int{
		"123456789":     0x31c3,
		"foo":           12182,
		"{foo}bar":      12182,
		"a{foo}{b}":     12182,
		"somekey":       11058,
		"foo{hash_tag}": 2515,
		"":              0,
		"foo{}{bar}":    8363,
		"{bar":          4015,
		"foo{{bar}}zap": 4015,
	} {
		if got := Of([]byte(key)); got != want {
			t.Errorf("key %q: got hash slot %d, want %d", key, got, want)
		}
	}
}

// BenchmarkOf measures the per-operation cost of routing to a Redis Cluster with several masters.
func BenchmarkOf(b *testing.B) {
	key := []byte("a1b2c3:000000000004")
	for b.Loop() {
		Of(key)
	}
}
