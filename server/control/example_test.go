package control_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
)

// This example adds node 4, which was started with --join, to a running cluster. Add returns when the node has caught
// up and is a voter.
func ExampleClient_Add() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	client := control.New("127.0.0.1:7201") // the admin port of any member
	joining := server.MemberChange{ID: 4, Peer: server.Peer{Peer: "127.0.0.1:7104", Client: "127.0.0.1:7004"}}
	progress := func(members server.MembersAnswer) { fmt.Println("waiting for index", members.CommitIndex) }
	if err := client.Add(ctx, joining, progress); err != nil {
		log.Fatal(err)
	}
}
