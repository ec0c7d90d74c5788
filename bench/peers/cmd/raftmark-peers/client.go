package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/peers/clients"
	"github.com/raftmark/raftmark/bench/system/clientprocess"
)

// newClientCommand returns the client processes that the built-in system files start.
func newClientCommand() *cobra.Command {
	var postgres clients.Postgres
	forPostgres := newServeCommand("postgres", &postgres)
	forPostgres.Flags().StringVar(&postgres.Database, "database", "postgres", "database that has the table raftmark")
	bindLogin(forPostgres, &postgres.Login, clients.Login{User: "raftmark"})

	var rabbitMQ clients.RabbitMQ
	forRabbitMQ := newServeCommand("rabbitmq", &rabbitMQ)
	forRabbitMQ.Flags().StringArrayVar(&rabbitMQ.Nodes, "node", nil, "address of a node; repeat it for every node")
	_ = forRabbitMQ.MarkFlagRequired("node") // the flag exists
	bindLogin(forRabbitMQ, &rabbitMQ.Login, clients.Login{User: "guest", Password: "guest"})

	command := &cobra.Command{Use: "client", Short: "Run the client process of a system file", Hidden: true}
	command.AddCommand(forPostgres, forRabbitMQ, newServeCommand("zookeeper", &clients.ZooKeeper{}))
	return command
}

func newServeCommand(name string, client clientprocess.Client) *cobra.Command {
	return &cobra.Command{
		Use:  name,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return clientprocess.Serve(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), client)
		},
	}
}

func bindLogin(cmd *cobra.Command, login *clients.Login, defaults clients.Login) {
	*login = defaults
	cmd.Flags().StringVar(&login.User, "user", defaults.User, "user name")
	cmd.Flags().Func("password-env", "environment variable that holds the password", func(name string) error {
		login.Password = os.Getenv(name)
		return nil
	})
}
