package server

import (
	"slices"

	"github.com/raftmark/raftmark/server/resp"
)

// command is one row of the command table, which drives dispatch and the reply to COMMAND.
type command struct {
	name string // in lower case
	// arity is the number of arguments, including the command and subcommand names. As in Redis, -n means at least n.
	// argsMax, if not 0, is the maximum in that case.
	arity, argsMax int
	// flags are the Redis command flags.
	flags string
	group string // as in the Redis documentation
	about string

	// keysLast is the position of the last key; keys start at position 1. 0 means no keys, and -1 the last argument.
	// keyFlags are the Redis key specification flags.
	keysLast int
	keyFlags string
	// carried is the position of a nested command in the arguments. The keys are those of the nested command.
	carried int

	// encode is set for key-value commands, which can run in a session. Other commands set serve or parts.
	encode func(args [][]byte) request
	reads  bool // read-only, so it needs no log entry
	serve  func(s *commands, c *resp.Conn, args [][]byte)
	parts  []command // subcommands
}

// commandTable returns all commands. Flags and arities are those of Redis 7, where Redis has the command.
func commandTable() []command {
	return slices.Concat(keyCommands(), loginCommands(), connectionCommands(), serverCommands())
}

func keyCommands() []command {
	return []command{
		{
			name:     "get",
			arity:    2,
			flags:    "readonly fast",
			reads:    true,
			group:    "string",
			keysLast: 1,
			keyFlags: "RO access",
			encode:   encodeGet,
			about:    "Returns the value of a key",
		},
		{
			name:     "set",
			arity:    -3,
			flags:    "write denyoom",
			group:    "string",
			keysLast: 1,
			keyFlags: "RW access update variable_flags",
			encode:   encodeSet,
			about:    "Sets a key; NX only if it is missing, XX only if it exists; GET returns the old value",
		},
		{
			name:     "incr",
			arity:    2,
			flags:    "write denyoom fast",
			group:    "string",
			keysLast: 1,
			keyFlags: "RW access update",
			encode:   encodeIncr,
			about:    "Increments the integer value of a key",
		},
		{
			name:     "incrby",
			arity:    3,
			flags:    "write denyoom fast",
			group:    "string",
			keysLast: 1,
			keyFlags: "RW access update",
			encode:   encodeIncrBy,
			about:    "Same as INCR; the increment must be 1",
		},
		{
			name:     "cas",
			arity:    4,
			flags:    "write denyoom fast",
			group:    "string",
			keysLast: 1,
			keyFlags: "RW access update",
			encode:   encodeCAS,
			about:    "CAS key expected new: compare-and-swap; returns 1 if the value was replaced",
		},
		{
			name:     "del",
			arity:    -2,
			flags:    "write",
			group:    "generic",
			keysLast: -1,
			keyFlags: "RM delete",
			encode:   encodeDel,
			about:    "Deletes keys",
		},
		{
			name:     "exists",
			arity:    -2,
			flags:    "readonly fast",
			reads:    true,
			group:    "generic",
			keysLast: -1,
			keyFlags: "RO",
			encode:   encodeExists,
			about:    "Counts how many of the keys exist",
		},
		{
			name:     "mget",
			arity:    -2,
			flags:    "readonly fast",
			reads:    true,
			group:    "string",
			keysLast: -1,
			keyFlags: "RO access",
			encode:   encodeMGet,
			about:    "Returns the values of several keys atomically",
		},
		{
			name:  "session",
			arity: -2,
			flags: "write movablekeys",
			group: "generic",
			parts: sessionCommands(),
			about: "Client sessions, which deduplicate retried commands",
		},
	}
}

// loginCommands returns the commands that work before a login, because they have the flag no_auth.
func loginCommands() []command {
	return []command{
		{
			name:  "auth",
			arity: -2,
			flags: "noscript loading stale fast no_auth allow_busy",
			group: "connection",
			serve: (*commands).auth,
			about: "AUTH [default] password: logs in",
		},
		{
			name:  "hello",
			arity: -1,
			flags: "noscript loading stale fast no_auth allow_busy",
			group: "connection",
			serve: (*commands).hello,
			about: "Selects the protocol version and describes the server",
		},
		{
			name:  "quit",
			arity: -1,
			flags: "noscript loading stale fast no_auth allow_busy",
			group: "connection",
			serve: (*commands).quit,
			about: "Closes the connection",
		},
	}
}

func connectionCommands() []command {
	return []command{
		{
			name:    "ping",
			arity:   -1,
			argsMax: 2,
			flags:   "fast",
			group:   "connection",
			serve:   (*commands).ping,
			about:   "Returns PONG, or the argument",
		},
		{
			name:  "echo",
			arity: 2,
			flags: "loading stale fast",
			group: "connection",
			serve: (*commands).echo,
			about: "Returns the argument",
		},
		{
			name:  "select",
			arity: 2,
			flags: "loading stale fast",
			group: "connection",
			serve: (*commands).selectDB,
			about: "Selects a database; only 0 exists",
		},
		{
			name:  "readonly",
			arity: 1,
			flags: "loading stale fast",
			group: "cluster",
			serve: (*commands).readOnly,
			about: "Enables linearizable follower reads on this connection",
		},
		{
			name:  "readwrite",
			arity: 1,
			flags: "loading stale fast",
			group: "cluster",
			serve: (*commands).readWrite,
			about: "Redirects reads to the leader again",
		},
		{
			name:  "client",
			arity: -2,
			group: "connection",
			parts: clientCommands(),
			about: "Connection metadata",
		},
	}
}

func serverCommands() []command {
	return []command{
		{
			name:  "command",
			arity: -1,
			flags: "loading stale",
			group: "server",
			serve: (*commands).command,
			parts: commandCommands(),
			about: "Describes all commands",
		},
		{
			name:  "config",
			arity: -2,
			group: "server",
			parts: []command{
				{
					name:  "get",
					arity: -3,
					flags: "admin noscript loading stale",
					serve: (*commands).configGet,
					about: "Returns save and appendonly, which benchmark tools query",
				},
			},
			about: "Server configuration",
		},
		{
			name:  "info",
			arity: -1,
			flags: "loading stale",
			group: "server",
			serve: (*commands).info,
			about: "Returns the node's status in the sections server, raft, clients, replication, cluster, disk",
		},
		{
			name:  "role",
			arity: 1,
			flags: "noscript loading stale fast",
			group: "server",
			serve: (*commands).role,
			about: "Returns the node's role and the addresses of its leader or followers",
		},
		{name: "cluster", arity: -2, group: "cluster", parts: clusterCommands(), about: "Cluster topology"},

		{
			name:  "multi",
			arity: 1,
			flags: "noscript loading stale fast allow_busy",
			group: "transactions",
			serve: (*commands).multi,
			about: "Not supported: rejects every command until EXEC or DISCARD",
		},
		{
			name:  "exec",
			arity: 1,
			flags: "noscript loading stale skip_slowlog",
			group: "transactions",
			serve: (*commands).exec,
			about: "Ends MULTI with EXECABORT",
		},
		{
			name:  "discard",
			arity: 1,
			flags: "noscript loading stale fast allow_busy",
			group: "transactions",
			serve: (*commands).discard,
			about: "Ends MULTI",
		},
		{
			name:     "watch",
			arity:    -2,
			flags:    "noscript loading stale fast allow_busy",
			group:    "transactions",
			keysLast: -1,
			keyFlags: "RO",
			serve:    (*commands).watch,
			about:    "Not supported; use CAS",
		},
		{
			name:  "unwatch",
			arity: 1,
			flags: "noscript loading stale fast allow_busy",
			group: "transactions",
			serve: (*commands).unwatch,
			about: "Does nothing",
		},
	}
}

func sessionCommands() []command {
	return []command{
		{name: "open", arity: 2, flags: "write", serve: (*commands).sessionOpen, about: "Returns the ID of a new session"},
		{
			name:    "do",
			arity:   -(sessionArgs + 1),
			flags:   "write movablekeys",
			carried: sessionArgs,
			serve:   (*commands).sessionDo,
			about:   "SESSION DO id seq ack command ...: executes the command, or repeats its reply",
		},
	}
}

func clientCommands() []command {
	const flags = "noscript loading stale"
	return []command{
		{name: "setname", arity: 3, flags: flags, serve: (*commands).clientSetName, about: "Names the connection"},
		{name: "getname", arity: 2, flags: flags, serve: (*commands).clientGetName, about: "Returns the connection's name"},
		{name: "setinfo", arity: 4, flags: flags, serve: (*commands).clientSetInfo, about: "Accepted and ignored"},
		{name: "id", arity: 2, flags: flags, serve: (*commands).clientID, about: "Returns the connection's ID"},
	}
}

func commandCommands() []command {
	const flags = "loading stale"
	return []command{
		{name: "count", arity: 2, flags: flags, serve: (*commands).commandCount, about: "Counts the commands"},
		{name: "info", arity: -2, flags: flags, serve: (*commands).commandInfo, about: "Describes the given commands"},
		{name: "docs", arity: -2, flags: flags, serve: (*commands).commandDocs, about: "Summarizes the given commands"},
		{name: "list", arity: -2, flags: flags, serve: (*commands).commandList, about: "Lists the command names"},
		{name: "getkeys", arity: -3, flags: flags, serve: (*commands).commandGetKeys, about: "Returns a command's keys"},
	}
}

func clusterCommands() []command {
	return []command{
		{
			name:  "slots",
			arity: 2,
			flags: "stale",
			serve: (*commands).clusterSlots,
			about: "Returns the single slot range with its leader and replicas",
		},
		{name: "shards", arity: 2, flags: "stale", serve: (*commands).clusterShards, about: "Returns the single shard"},
		{name: "nodes", arity: 2, flags: "stale", serve: (*commands).clusterNodes, about: "Lists the nodes as text"},
		{name: "info", arity: 2, flags: "stale", serve: (*commands).clusterInfo, about: "Returns the cluster state"},
		{name: "keyslot", arity: 3, flags: "stale", serve: (*commands).clusterKeySlot, about: "Returns a key's hash slot"},
		{name: "myid", arity: 2, flags: "stale", serve: (*commands).clusterMyID, about: "Returns this node's ID"},
	}
}

// keysOf returns the keys in args. The caller has checked the arity.
func (k *command) keysOf(args [][]byte) [][]byte {
	switch {
	case k.keysLast == 0:
		return nil
	case k.keysLast < 0:
		return args[1:]
	}
	return args[1 : k.keysLast+1]
}
