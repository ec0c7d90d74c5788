# Simulates three pods, a, b and c. A deleted pod is recreated with a new address and its previous files.
#
#	unshare --mount --net --pid --fork --kill-child --mount-proc sh -eu pods.sh DIR PROGRAM run COMMAND...
#
# runs a command in their network. Everything exits with the command. Inside, "pods.sh DIR PROGRAM" acts as kubectl.
dir=$1 program=$2 verb=$3
shift 3
for word; do case $word in pod/*) name=${word#pod/} ;; esac; done

# start starts a pod: an idle init process, and a host name for its address.
start() {
  echo "$1" >>"$dir/made"
  ip=10.0.0.$(($(wc -l <"$dir/made") + 10))
  ip netns add "$1"
  ip link add name "$1" type veth peer name eth0 netns "$1"
  ip link set dev "$1" master pods up
  ip -n "$1" link set lo up
  ip -n "$1" addr add "$ip/24" dev eth0
  ip -n "$1" link set eth0 up
  others=$(grep -v "^[^ ]* $1\." "$dir/hosts")
  printf '%s\n' "$others" "$ip $1.pods.default.svc.cluster.local $1" >"$dir/hosts"
  setsid nsenter --net="/run/netns/$1" unshare --mount --pid --fork --kill-child --mount-proc \
    "$program" agent --wait </dev/null >>"$dir/$1.log" 2>&1 &
  first=
  while [ -z "$first" ]; do first=$(cat "/proc/$!/task/$!/children"); done
  echo "${first% }" >"$dir/$1.pid"
}

case $verb in
  run)
    mount -t tmpfs tmpfs /run # for named network namespaces
    echo "127.0.0.1 localhost" >"$dir/hosts"
    mount --bind "$dir/hosts" /etc/hosts
    ip link set lo up
    ip link add pods type bridge
    ip link set pods up
    ip addr add 10.0.0.10/24 dev pods
    for pod in a b c; do start "$pod"; done
    "$@"
    ;;
  exec)
    while [ "$1" != -- ]; do shift; done
    shift 3 # -- raftmark agent
    [ $# -gt 0 ] || set -- --dir "$dir/$name"
    exec setsid --wait nsenter --target "$(cat "$dir/$name.pid")" --mount --net --pid -- "$program" agent "$@"
    ;;
  delete)
    first=$(cat "$dir/$name.pid")
    rm "$dir/$name.pid"
    kill -TERM "$first"
    {
      while [ -e "/proc/$first/ns/net" ]; do sleep 0.01; done
      ip link del dev "$name" # the kernel removes the namespace asynchronously
      ip netns del "$name"
      start "$name"
    } </dev/null >>"$dir/$name.log" 2>&1 &
    ;;
  get)
    [ -e "$dir/$name.pid" ] || exec echo '{"status": {"phase": "Pending"}}'
    cat <<END
{"metadata": {"uid": "$(cat "$dir/$name.pid")", "ownerReferences": [{"kind": "StatefulSet"}]},
 "spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {}}],
  "containers": [{"volumeMounts": [{"name": "data", "mountPath": "$dir"}]}]},
 "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
END
    ;;
esac
