package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

const day = 24 * time.Hour

func newCertsCommand() *cobra.Command {
	var dir, name string
	var nodes int
	var hosts []string
	cmd := &cobra.Command{
		Use:   "certs",
		Short: "Create and manage mTLS certificates for a cluster",
		Long: `Create a certificate authority (CA) and one certificate per node. --transport tls and quic use them for mutual
TLS (mTLS). --client-tls and --admin-tls use them too, and need the names that clients connect to (--host). An existing
CA and valid certificates with those names are kept.

The directory also holds the CA key, ca.key. In a cluster of several hosts, keep the directory off the nodes. Give each
node only ca.crt, revoked.txt and its own node-ID.crt and node-ID.key. Nodes reload changed files within seconds and
disconnect revoked peers. They log and ignore files that are not valid.

  raftmark certs init --cluster orders  create a CA
  raftmark certs issue 1 2 3            give each node a key and certificate
  raftmark certs export 1 DIR           copy only the files of node 1
  raftmark certs show                   list certificates and expiry dates
  raftmark certs renew                  replace all keys and certificates
  raftmark certs revoke 3               revoke all certificates of node 3
  raftmark certs rotate                 start replacing the CA`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if nodes < 1 || nodes > cluster.NodesMax {
				return exit.Usage(fmt.Errorf("--nodes: %d, want 1 to %d", nodes, cluster.NodesMax))
			}
			if err := transport.ValidateCluster(name); err != nil {
				return exit.Usage(fmt.Errorf("--cluster: %w", err))
			}
			if err := issueMissing(cmd, dir, name, nodes, hosts); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s: certificates of nodes 1 to %d of cluster %s\n",
				filepath.Clean(dir), nodes, name)
			next(cmd, "raftmark node --id 1 --transport tls --tls-dir %s --cluster %s --peer ...", dir, name)
			return nil
		},
	}
	cmd.PersistentFlags().StringVar(&dir, "dir", "raftmark-tls", "certificate directory")
	cmd.Flags().StringVar(&name, "cluster", server.DefaultCluster, "name of the cluster")
	cmd.Flags().IntVarP(&nodes, "nodes", "n", 3, "number of nodes")
	hostFlag(cmd, &hosts)
	cmd.AddCommand(newCertsInitCommand(&dir), newCertsIssueCommand(&dir), newCertsRenewCommand(&dir),
		newCertsRevokeCommand(&dir), newCertsRotateCommand(&dir), newCertsShowCommand(&dir), newCertsExportCommand(&dir))
	return cmd
}

// issueMissing ensures that dir has a CA, and certificates with the given hosts for the first nodes.
func issueMissing(cmd *cobra.Command, dir, name string, nodes int, hosts []string) error {
	f, err := identity.OpenOrCreateFolder(dir, name)
	if err != nil {
		return err
	}
	if err := setHosts(f, hosts); err != nil {
		return err
	}

	ids := make([]raft.NodeID, nodes)
	for i := range ids {
		ids[i] = raft.NodeID(i + 1)
	}
	if err := f.IssueMissing(ids, identity.NodeLifetime); err != nil {
		return err
	}

	warnOfMissingHosts(cmd, f)
	return saveHosts(f, hosts, true)
}

// next prints the user's next step.
func next(cmd *cobra.Command, format string, args ...any) {
	fmt.Fprintf(cmd.OutOrStdout(), "next: "+format+"\n", args...)
}

// daysFlag adds a flag for a validity period in days.
func daysFlag(cmd *cobra.Command, days *int, name string, lifetime time.Duration) {
	cmd.Flags().IntVar(days, name, int(lifetime/day), "validity period in days")
}

func lifetimeOf(name string, days int) (time.Duration, error) {
	if most := int(identity.LifetimeMax / day); days < 1 || days > most {
		return 0, exit.Usage(fmt.Errorf("--%s: %d, want 1 to %d", name, days, most))
	}
	return time.Duration(days) * day, nil
}

// openCerts opens the directory of a certificate authority.
func openCerts(dir string) (*identity.Folder, error) {
	f, err := identity.OpenFolder(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, exit.Usage(fmt.Errorf("--dir: no CA in %s; create one with raftmark certs init: %w", dir, err))
	}
	return f, err
}

func newCertsInitCommand(dir *string) *cobra.Command {
	var name string
	var days int
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a certificate authority; an existing one is never overwritten",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := transport.ValidateCluster(name); err != nil {
				return exit.Usage(fmt.Errorf("--cluster: %w", err))
			}
			lifetime, err := lifetimeOf("ca-days", days)
			if err != nil {
				return err
			}
			if _, err := identity.CreateFolder(*dir, name, lifetime); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s: CA of cluster %s, valid for %d days\n", filepath.Clean(*dir), name, days)
			next(cmd, "raftmark certs issue 1 2 3 --dir %s", *dir)
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "cluster", server.DefaultCluster, "name of the cluster")
	daysFlag(cmd, &days, "ca-days", identity.AuthorityLifetime)
	return cmd
}

func newCertsIssueCommand(dir *string) *cobra.Command {
	var clients, hosts []string
	var days int
	var clusterID server.ClusterID
	cmd := &cobra.Command{
		Use:   "issue [ID...]",
		Short: "Issue a key and a certificate to each of the given nodes",
		Long: `Issue a key and a certificate to each of the given nodes, which must not have one yet. With --client, issue a
client certificate. Peer ports do not accept client certificates.

Without --host, a node gets the names that were last given for all nodes, or with {id}.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := openCerts(*dir)
			if err != nil {
				return err
			}

			if err := setHosts(f, hosts); err != nil {
				return err
			}
			f.SetClusterID(uint64(clusterID))
			names, err := namesOf(f, args, clients)
			if err != nil {
				return err
			}

			for _, name := range names {
				if f.Has(name) {
					return exit.Usage(fmt.Errorf("%v: a certificate already exists; replace it with raftmark certs renew", name))
				}
			}

			if err := issueAll(cmd, f, names, days); err != nil {
				return err
			}
			if err := saveHosts(f, hosts, false); err != nil {
				return err
			}

			warnOfMissingHosts(cmd, f)
			next(cmd, "give each node its key and certificate, %s and %s; raftmark node --transport tls --tls-dir %s ...",
				identity.AuthorityFile, identity.RevokedFile, *dir)
			return nil
		},
	}
	cmd.Flags().StringArrayVar(&clients, "client", nil, "name of a client (repeatable)")
	daysFlag(cmd, &days, "days", identity.NodeLifetime)
	clusterIDFlag(cmd, &clusterID)
	hostFlag(cmd, &hosts)
	return cmd
}

// clusterIDFlag adds --cluster-id, which restricts certificates to one of several clusters with the same name.
func clusterIDFlag(cmd *cobra.Command, id *server.ClusterID) {
	cmd.Flags().TextVar(id, "cluster-id", server.ClusterID(0),
		"restrict the certificates to this cluster `ID`, shown by raftmark ctl status (default: any cluster of that name)")
}

// namesOf returns the certificate names of the given nodes and clients. It requires at least one.
func namesOf(f *identity.Folder, ids, clients []string) (names []identity.Name, err error) {
	var nodes []raft.NodeID
	if len(ids) > 0 {
		if nodes, err = parseIDs(ids); err != nil {
			return nil, err
		}
	}

	for _, id := range nodes {
		names = append(names, identity.PeerName(f.Cluster(), id))
	}
	for _, client := range clients {
		name := identity.ClientName(f.Cluster(), client)
		if err := name.Validate(); err != nil {
			return nil, exit.Usage(fmt.Errorf("--client: %w", err))
		}
		names = append(names, name)
	}

	if len(names) == 0 {
		return nil, exit.Usage(errors.New("no node or client given, want node IDs or --client"))
	}
	return names, nil
}

func issueAll(cmd *cobra.Command, f *identity.Folder, names []identity.Name, days int) error {
	lifetime, err := lifetimeOf("days", days)
	if err != nil {
		return err
	}
	for _, name := range names {
		entry, err := f.Issue(name, lifetime)
		if err != nil {
			return err
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s: %v, serial %s, until %s\n",
			entry.File, entry.Name, entry.Serial, entry.NotAfter.Format(time.DateOnly))
	}
	return nil
}

func newCertsRenewCommand(dir *string) *cobra.Command {
	var clients, hosts []string
	var days int
	var clusterID server.ClusterID
	cmd := &cobra.Command{
		Use:   "renew [ID...]",
		Short: "Replace the keys and certificates of the given nodes (default: all)",
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := openCerts(*dir)
			if err != nil {
				return err
			}

			if err := setHosts(f, hosts); err != nil {
				return err
			}
			f.SetClusterID(uint64(clusterID))
			var names []identity.Name
			if len(args)+len(clients) > 0 {
				names, err = namesOf(f, args, clients)
			} else {
				names, err = issued(cmd, f)
			}
			if err != nil {
				return err
			}

			for _, name := range names {
				if !f.Has(name) {
					return exit.Usage(fmt.Errorf("%v: no certificate to renew; create one with raftmark certs issue", name))
				}
			}

			if err := issueAll(cmd, f, names, days); err != nil {
				return err
			}
			if err := saveHosts(f, hosts, len(args)+len(clients) == 0); err != nil {
				return err
			}

			next(cmd, "copy the new files to nodes that do not read %s; nodes reload them, and the old ones stay valid", *dir)
			return nil
		},
	}
	cmd.Flags().StringArrayVar(&clients, "client", nil, "name of a client (repeatable)")
	daysFlag(cmd, &days, "days", identity.NodeLifetime)
	clusterIDFlag(cmd, &clusterID)
	hostFlag(cmd, &hosts)
	return cmd
}

// issued returns the nodes and clients that have an unrevoked certificate.
func issued(cmd *cobra.Command, f *identity.Folder) (names []identity.Name, err error) {
	entries, err := f.List()
	for _, e := range entries {
		switch {
		case e.Name.Role != identity.RolePeer && e.Name.Role != identity.RoleClient:
		case e.State == identity.StateRevoked:
			fmt.Fprintf(cmd.OutOrStdout(), "%s: %v is revoked and was skipped; name it to renew it\n", e.File, e.Name)
		default:
			names = append(names, e.Name)
		}
	}
	if err == nil && len(names) == 0 {
		err = exit.Usage(errors.New("no certificate to renew; create one with raftmark certs issue"))
	}
	return names, err
}
