# debian_tree.sh: a Debian 12 in a folder, from the archive that serves bookworm on this machine. Source it; it needs root.
# shellcheck shell=bash

# make_debian_tree FOLDER [DEBOOTSTRAP OPTION...]: only the base system. A tree that is whole is kept.
make_debian_tree() {
    local root=$1 uri
    [ ! -e "$root/.whole" ] || return 0
    command -v debootstrap >/dev/null || { apt-get update -qq; apt-get install -y -qq debootstrap >/dev/null; }
    uri=$(apt-get indextargets --format '$(REPO_URI)|$(ORIGIN)|$(CODENAME)|$(COMPONENT)' |
        awk -F'|' '$2 == "Debian" && $3 == "bookworm" && $4 == "main" && uri == "" { uri = $1 } END { print uri }')
    rm -rf --one-file-system "$root"
    debootstrap --variant=minbase "${@:2}" bookworm "$root" "$uri" >/dev/null
    # what the archive needs to be reached: proxy settings, certificates, resolver
    cp -a /etc/apt/apt.conf.d/. "$root/etc/apt/apt.conf.d/" 2>/dev/null || true
    cp -aL /etc/ssl/certs/. "$root/etc/ssl/certs/" 2>/dev/null || true
    cp -L /etc/resolv.conf /etc/hosts "$root/etc/" 2>/dev/null || true
    printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d" # services stay down
    chmod +x "$root/usr/sbin/policy-rc.d"
    touch "$root/.whole"
}
