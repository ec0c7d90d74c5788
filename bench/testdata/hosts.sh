# Runs a command in a private network with three hosts, h1 to h3, that each run an sshd:
#
#	unshare --mount --net --pid --fork --kill-child --mount-proc sh -eu hosts.sh DIR COMMAND...
#
# Everything exits with the command. The ssh configuration is DIR/ssh_config, and agents keep their files in DIR/cache.
# An sshd may not be listening yet when the command starts, so ssh retries.
dir=$1
shift
mount -t tmpfs tmpfs /run # for named network namespaces and sshd's runtime directory
mkdir /run/sshd
ssh-keygen -q -t ed25519 -N '' -f "$dir/key"
cat >"$dir/sshd_config" <<END
HostKey "$dir/key"
AuthorizedKeysFile "$dir/key.pub"
StrictModes no
PidFile none
SetEnv XDG_CACHE_HOME="$dir/cache" SHLVL=1
END
cat >"$dir/ssh_config" <<END
User root
IdentityFile "$dir/key"
IdentitiesOnly yes
UserKnownHostsFile "$dir/known_hosts"
ConnectionAttempts 20
END
ip link set lo up
ip link add hosts type bridge
ip link set hosts up
ip addr add 10.0.0.10/24 dev hosts
for i in 1 2 3; do
  ip netns add "h$i"
  ip link add "h$i" type veth peer name eth0 netns "h$i"
  ip link set "h$i" master hosts up
  ip -n "h$i" link set lo up
  ip -n "h$i" addr add "10.0.0.1$i/24" dev eth0
  ip -n "h$i" link set eth0 up
  echo "10.0.0.1$i $(cut -d' ' -f1,2 "$dir/key.pub")" >>"$dir/known_hosts"
  printf 'Host h%s\n  HostName 10.0.0.1%s\n' "$i" "$i" >>"$dir/ssh_config"
  ip netns exec "h$i" "$(command -v sshd)" -e -f "$dir/sshd_config" 2>>"$dir/sshd.log"
done
"$@"
