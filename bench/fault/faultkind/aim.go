package faultkind

// AimedAtLeader reports whether a kind of fault must know the leader to hit it, or to cut its links.
func AimedAtLeader(name string) bool {
	k, _ := Find(name)
	return name != NoOp && !k.All && !k.Follower
}
