package server

import (
	"cmp"
	"path"
	"strings"

	"github.com/raftmark/raftmark/server/resp"
)

// command serves COMMAND, which describes all commands.
func (s *commands) command(c *resp.Conn, _ [][]byte) {
	var rows array
	for i := range s.rows {
		rows = append(rows, s.rows[i].info(""))
	}
	replyValue(c, rows)
}

func (s *commands) commandCount(c *resp.Conn, _ [][]byte) { replyValue(c, len(s.rows)) }

// commandInfo serves COMMAND INFO [name ...]. An unknown name yields null.
func (s *commands) commandInfo(c *resp.Conn, args [][]byte) {
	if len(args) == 2 {
		s.command(c, args)
		return
	}
	replyValueWithin(c, describedBytesMax*len(args[2:]), func() any { return s.infoOf(args[2:]) })
}

// describedBytesMax is the maximum size of one command's description in COMMAND INFO and COMMAND DOCS.
const describedBytesMax = 2 << 10

func (s *commands) infoOf(names [][]byte) array {
	var rows array
	for _, name := range names {
		container, part, _ := strings.Cut(strings.ToLower(string(name)), "|")
		switch row := s.table[container]; {
		case row != nil && part == "":
			rows = append(rows, row.info(""))
		case row != nil && row.part([]byte(part)) != nil:
			rows = append(rows, row.part([]byte(part)).info(row.name+"|"))
		default:
			rows = append(rows, nil)
		}
	}
	return rows
}

// info returns the ten-element command description of Redis 7. It has no ACL categories, because there is no access
// control, and no tips, because no command spans shards.
func (k *command) info(container string) any {
	first := 0
	keys := unordered{}
	parts := unordered{}
	if k.keysLast != 0 {
		first, keys = 1, unordered{k.keySpec()}
	}
	for i := range k.parts {
		parts = append(parts, k.parts[i].info(k.name+"|"))
	}
	return array{
		container + k.name, k.arity, words(k.flags), first, k.keysLast, first, unordered{}, unordered{}, keys, parts,
	}
}

// keySpec returns the Redis 7 key specification, in which the last key is relative to the first.
func (k *command) keySpec() any {
	return dict{
		"flags", words(k.keyFlags),
		"begin_search", dict{"type", "index", "spec", dict{"index", 1}},
		"find_keys", dict{"type", "range", "spec", dict{"lastkey", min(0, k.keysLast), "keystep", 1, "limit", 0}},
	}
}

func words(flags string) (all unordered) {
	for flag := range strings.FieldsSeq(flags) {
		all = append(all, word(flag))
	}
	return all
}

// commandDocs serves COMMAND DOCS [name ...]. Unknown names are omitted.
func (s *commands) commandDocs(c *resp.Conn, args [][]byte) {
	names := args[2:]
	replyValueWithin(c, describedBytesMax*cmp.Or(len(names), len(s.rows)), func() any { return s.docsOf(names) })
}

// docsOf describes the named commands, or all if there are no names.
func (s *commands) docsOf(names [][]byte) dict {
	var docs dict
	for _, name := range names {
		if row := s.table[strings.ToLower(string(name))]; row != nil {
			docs = append(docs, row.name, row.docs(row.group))
		}
	}
	for i := range s.rows {
		if row := &s.rows[i]; len(names) == 0 {
			docs = append(docs, row.name, row.docs(row.group))
		}
	}
	return docs
}

func (k *command) docs(group string) dict {
	docs := dict{"summary", k.about, "group", group}
	if len(k.parts) > 0 {
		var parts dict
		for i := range k.parts {
			parts = append(parts, k.name+"|"+k.parts[i].name, k.parts[i].docs(group))
		}
		docs = append(docs, "subcommands", parts)
	}
	return docs
}

// commandList serves COMMAND LIST [FILTERBY PATTERN glob | ACLCAT category | MODULE name]. There are no categories or
// modules, so those filters match nothing.
func (s *commands) commandList(c *resp.Conn, args [][]byte) {
	filter := ""
	if len(args) == 5 && strings.EqualFold(string(args[2]), "FILTERBY") {
		filter = strings.ToUpper(string(args[3]))
	}
	if len(args) > 2 && filter != "PATTERN" && filter != "ACLCAT" && filter != "MODULE" {
		c.ReplyError("ERR syntax error")
		return
	}

	var names array
	add := func(name string) {
		matches := filter == ""
		if filter == "PATTERN" {
			matches, _ = path.Match(strings.ToLower(string(args[4])), name)
		}
		if matches {
			names = append(names, name)
		}
	}

	for _, row := range s.rows {
		add(row.name)
		for _, part := range row.parts {
			add(row.name + "|" + part.name)
		}
	}
	replyValue(c, names)
}

// commandGetKeys serves COMMAND GETKEYS command ...
func (s *commands) commandGetKeys(c *resp.Conn, args [][]byte) {
	var keys [][]byte
	for args = args[2:]; keys == nil; {
		row, refusal := s.find(args)
		switch {
		case row == nil:
			c.ReplyError("ERR Invalid command specified")
			return
		case refusal != "":
			c.ReplyError("ERR Invalid number of arguments specified for command")
			return
		case row.carried > 0:
			args = args[row.carried:]
		case row.keysLast == 0:
			c.ReplyError("ERR The command has no key arguments")
			return
		default:
			keys = row.keysOf(args)
		}
	}

	size := framingBytes
	for _, key := range keys {
		size += len(key) + framingBytes
	}

	replyWithin(c, size, func() []byte {
		reply := resp.AppendArray(make([]byte, 0, size), len(keys))
		for _, key := range keys {
			reply = resp.AppendBulk(reply, key)
		}
		return reply
	})
}
