# hosts_lib.sh: hosts in network namespaces, joined by a bridge. A test sources it before lib.sh.
# Host NUMBER has the addresses 10.77.0.NUMBER and, if WITH_IPV6 is set, fd77::NUMBER.
# shellcheck shell=bash
PATH=$PATH:/usr/sbin

# own_network NEEDS [ARGUMENT...]: runs the test again, with a network and mounts of its own. The test is skipped where
# namespaces are refused, or where the command NEEDS fails in them.
own_network() {
    [ -z "${OWN_NETWORK:-}" ] || return 0
    local apart=(unshare --map-root-user --net --mount)
    "${apart[@]}" sh -ec "ip link add type veth; ip link add type bridge; mount -t tmpfs run /run; $1" ||
        { echo "$(basename "$0" .sh): SKIPPED: no network namespaces here that can run \"$1\""; exit 77; }
    OWN_NETWORK=1 exec "${apart[@]}" bash "$0" "${@:2}"
}

# addresses DEVICE NUMBER: commands for ip.
addresses() {
    printf '%s\n' "link set lo up" "address add 10.77.0.$2/24 dev $1" ${WITH_IPV6:+"address add fd77::$2/64 dev $1 nodad"} "link set $1 up"
}

# add_bridge NUMBER: the test itself is that host.
add_bridge() {
    mount -t tmpfs run /run && ip link add name hub address 02:00:00:00:00:09 type bridge &&
        addresses hub "$1" | ip -batch - || fail "the bridge"
}

# add_host NAMESPACE NUMBER
add_host() {
    ip netns add "$1" && ip link add name "to-$2" up master hub type veth peer name eth0 netns "$1" &&
        addresses eth0 "$2" | ip -n "$1" -batch - || fail "the network of $1"
}
