version: 1
name: rabbitmq
title: RabbitMQ
install: apt install rabbitmq-server, and make build-peers in a clone of raftmark, with its directory bin and /usr/sbin on PATH
requires: [rabbitmq-server]
# RabbitMQ's tools start an Erlang VM and leave epmd running, so the version comes from a file name.
server_version:
  - sh
  - -c
  - |
    cd "$(dirname "$(readlink -f "$(command -v rabbitmq-server)")")/.." &&
    ls -d plugins/rabbit-[0-9]* lib/rabbitmq_server-[0-9]* 2>/dev/null | sed 's/.*-//'
vars:
  election_timeout: 5000 # the poll interval of the failure detector, as shipped; a killed leader is detected at once
  durability: {default: hardened, one_of: [hardened, shipped, none]} # it ships hardened
  # The client logs in as guest, which RabbitMQ ships for loopback only. So the nodes leave loopback only by consent.
  network: {default: untrusted, one_of: [untrusted, trusted]}
promise: >
  a confirmed message in a quorum queue, {{if durability == "none"}}written without fsync on{{else}}synced to the disks of{{end}}
  a majority
durable: durability != "none"
renewal: "{{election_timeout}}ms"
# One shared epmd would die with one node. So Erlang reaches all nodes on the first node's port erlang, each at its own
# address: 127.0.0.11, 127.0.0.12 and so on, if they share a host. RabbitMQ only checks the ports epmd and unused.
ports: [client, role, erlang, epmd, unused]
files:
  - path: rabbitmq.config
    text: |
      [
        {rabbit, [
          {loopback_users, []},
          {tcp_listeners, [{"{{listen}}", {{client.port}} }]},
          {cluster_nodes, {[{{each ", "}}'rabbit@{{host}}{{if host == "127.0.0.1"}}{{id}}{{end}}'{{end}}], disc}}
        ]},
        {{if durability == "none"}}{ra, [{wal_sync_method, none}]},{{end}}
        {aten, [{poll_interval, {{election_timeout}} }]}
      ].
  # This server tells the node's role in the queue. The management API is up to 5 s behind, and the tools start slowly.
  - path: role.erl
    text: |
      Member = fun() ->
        try ra:key_metrics({'%2F_raftmark', node()}) of
          #{state := State} = Metrics -> {State, maps:get(last_applied, Metrics, 0)}
        catch error:undef -> % RabbitMQ 3.10
          {ok, Applied, _} = ra:local_query({'%2F_raftmark', node()}, fun erlang:is_tuple/1, 400),
          {ets:lookup_element(ra_state, '%2F_raftmark', 2), element(1, element(1, Applied))}
        end
      end,
      Joined = fun() ->
        Members = try rabbit_nodes:list_members() catch error:undef -> mnesia:system_info(running_db_nodes) end,
        length([N || N <- Members, lists:member(N, [node() | nodes()])])
      end,
      Serve = fun Serve(Socket) ->
        case gen_tcp:recv(Socket, 0) of
          {ok, {http_request, _, {abs_path, "/nodes"}, _}} -> put(body, try Joined() catch _:_ -> 0 end), Serve(Socket);
          {ok, {http_request, _, _, _}} -> put(body, role), Serve(Socket);
          {ok, http_eoh} ->
            Body = case get(body) of
              role -> io_lib:format("role ~p~napplied ~p~n", tuple_to_list(try Member() catch _:_ -> {none, 0} end));
              Count -> integer_to_list(Count)
            end,
            gen_tcp:send(Socket, io_lib:format("HTTP/1.1 200 OK\r\nContent-Length: ~p\r\n\r\n~s", [iolist_size(Body), Body])),
            Serve(Socket);
          {ok, _} -> Serve(Socket);
          {error, _} -> gen_tcp:close(Socket)
        end
      end,
      spawn(fun() ->
        {ok, Address} = inet:parse_address("{{listen}}"),
        {ok, Listener} = gen_tcp:listen({{role.port}}, [{ip, Address}, {reuseaddr, true}, {active, false}, {packet, http}]),
        Accept = fun Accept() -> {ok, Socket} = gen_tcp:accept(Listener), spawn(fun() -> Serve(Socket) end), Accept() end,
        Accept()
      end).
  - path: start.sh
    text: |
      own={{listen}}{{if host == "127.0.0.1"}}{{id}}{{end}}
      export HOME="$PWD" RABBITMQ_NODENAME=rabbit@{{host}}{{if host == "127.0.0.1"}}{{id}}{{end}} RABBITMQ_USE_LONGNAME=true
      export ERL_EPMD_ADDRESS=$own ERL_EPMD_PORT={{epmd.port}} RABBITMQ_DIST_PORT={{unused.port}}
      export RABBITMQ_CONFIG_FILE="$PWD/rabbitmq.config" RABBITMQ_GENERATED_CONFIG_DIR="$PWD/config"
      export RABBITMQ_CONF_ENV_FILE="$PWD/none" RABBITMQ_ADVANCED_CONFIG_FILE="$PWD/none.config"
      export RABBITMQ_ENABLED_PLUGINS_FILE="$PWD/plugins" RABBITMQ_MNESIA_BASE="$PWD/mnesia"
      export RABBITMQ_LOG_BASE="$PWD/log" RABBITMQ_LOGS=-
      # By default, each node pins its first and busiest scheduler to the same core, which nodes on one host would share.
      export RABBITMQ_SCHEDULER_BIND_TYPE=u
      # The program on PATH can be a link to a wrapper that switches the user. The real script is next to its target.
      exec "$(dirname "$(readlink -f "$(command -v rabbitmq-server)")")/rabbitmq-server" \
        -erl_epmd_port {{first.erlang.port}} -kernel inet_dist_use_interface "{$(echo "$own" | tr . ,)}" \
        -env ERL_ZFLAGS "-erl_epmd_port {{first.erlang.port}} -dist_listen false" \
        -eval 'ok = file:eval(os:getenv("HOME") ++ "/role.erl")'
# Erlang's cookie allows a peer to run programs, so the first node draws a random one.
init:
  - [sh, -c, 'umask 077; printf %s "${1:-$(od -An -N16 -tx1 /dev/urandom | tr -d " ")}" >.erlang.cookie', sh,
    "{{if not first or not first_start}}{{shared_key}}{{end}}"]
after_start:
  - {if: first and first_start, run: "cat {{dir}}/.erlang.cookie", capture: {shared_key: body}}
start: >
  sh start.sh
  {{if network != "trusted" and not listen matches '^(127[.]|::1$)'}}
  {{fail "anyone who can reach RabbitMQ's port can log in as its administrator guest; to accept that, add --set network=trusted"}}
  {{end}}
# The client reads from whichever node is up.
client: raftmark-peers client rabbitmq {{each " "}}--node {{client}}{{end}}
form: # The queue gets a replica on each node that has joined.
  - {for: each, port: role, http: GET /nodes, ok: body == nodes}
  - {message: create_queue}
leader:
  port: role
  http: GET /role
  leads: field.role == "leader"
  follows: field.role == "follower"
  caught_up: field.applied >= leader.field.applied
ready: {message: connected}
disclose:
  features: >
    is a message broker with routing, consumer acknowledgments and dead lettering, and has no reads by key, so each read
    here publishes a marker and consumes the queue up to it
