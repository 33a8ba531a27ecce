#!/bin/sh
# Starts Debian's etcd 3.5 with the flags that kubeadm writes for 3.6, which renamed two of them.
for flag; do
  shift
  case $flag in
  --feature-gates=InitialCorruptCheck=true) flag=--experimental-initial-corrupt-check=true ;;
  --watch-progress-notify-interval=*) flag=--experimental-${flag#--} ;;
  esac
  set -- "$@" "$flag"
done

exec /usr/bin/etcd "$@"
