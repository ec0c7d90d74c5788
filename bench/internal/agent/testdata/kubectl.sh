# kubectl.sh PODS PROGRAM ARGS...: a fake kubectl. Each pod is a directory in PODS and the processes started in it.
pods=$1 program=$2 verb=$3
for word; do case $word in pod/*) pod=$pods/${word#pod/} ;; esac; done
mkdir -p "$pod"
case $verb in
  exec)
    while [ "$1" != -- ]; do shift; done
    shift 3 # -- raftmark agent
    [ $# -gt 0 ] || set -- --dir "$pod/volume"
    POD=$pod/ exec "$program" agent "$@"
    ;;
  delete)
    touch "$pod/pending"
    echo again >>"$pod/uid"
    kill -"$SIGNAL" $(grep -lsF "POD=$pod/" /proc/[0-9]*/environ | cut -d/ -f3)
    ;;
  get)
    if [ -e "$pod/json" ]; then
      exec cat "$pod/json"
    elif [ -e "$pod/pending" ]; then
      rm "$pod/pending"
      exec echo '{"status": {"phase": "Pending"}}'
    fi
    cat <<END
{"metadata": {"uid": "$(wc -l <"$pod/uid")", "ownerReferences": [{"kind": "StatefulSet"}]},
 "spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {}}],
  "containers": [{"volumeMounts": [{"name": "data", "mountPath": "$pod/volume"}]}]},
 "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
END
    ;;
esac
