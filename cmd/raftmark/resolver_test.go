package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"
)

// resolveTestNames replaces the process's resolver, so that no query leaves the process. It must run before the first
// test: every dial reads the variable, including the background dials of a client that an earlier test has closed.
func resolveTestNames() {
	net.DefaultResolver = &net.Resolver{
		PreferGo: true,
		Dial: func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go answerDNSQuery(server)
			return client, nil
		},
	}
}

// answerDNSQuery serves one query in the format of DNS over TCP. Every name that ends in .test has the address
// 127.0.0.1, and no other name exists.
func answerDNSQuery(conn net.Conn) {
	const headerBytes, typeA, noSuchName = 12, 1, 3
	defer func() { _ = conn.Close() }()

	var size uint16
	if binary.Read(conn, binary.BigEndian, &size) != nil {
		return
	}

	query := make([]byte, size)
	if _, err := io.ReadFull(conn, query); err != nil {
		return
	}

	nameEnd := headerBytes + slices.Index(query[headerBytes:], 0) + 1
	reply := query[:nameEnd+4]                                  // the header, and the question with its type and class
	copy(reply[2:], []byte{0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}) // an authoritative response with one question
	switch {
	case !bytes.HasSuffix(query[:nameEnd], []byte("\x04test\x00")):
		reply[3] |= noSuchName
	case binary.BigEndian.Uint16(query[nameEnd:]) == typeA:
		reply[7] = 1 // one answer: the question's name, type A, class IN, no caching, and four bytes of data
		reply = append(reply, 0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1)
	}
	_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(reply))), reply...))
}
