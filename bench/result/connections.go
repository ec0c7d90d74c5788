package result

import "github.com/raftmark/raftmark/internal/connpool"

// Connections describes how the operations of a load shared the connections to a server.
type Connections = connpool.Usage
