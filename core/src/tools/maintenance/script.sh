set -euf
: "${REBOOT:=}" "${UNLOCK:=}" "${ALLOW:=}" "${TIMEOUT:=900}" "${STEADY:=20}" "${POLL:=2}"
: "${PROGRESS:=swarmlab-maintain-$rehearsal.progress}"
export NODE ADDRESS

say() { printf '%s %s\n' "$(date +%T)" "$*"; }
stop() { printf 'stopped: %s\nRun the script again to go on from here.\n' "$*" >&2; exit 1; }
allows() { case ",$ALLOW," in *",$1,"*) ;; *) return 1 ;; esac; }
note() { echo "$id $*" >>"$PROGRESS" || stop "cannot write $PROGRESS"; }
noted() { [ -f "$PROGRESS" ] && sed -n "s/^$id $1//p" "$PROGRESS" | tail -n 1 | grep ''; }
field() { docker node inspect --format "{{$1}}" "$id" 2>/dev/null; }

# await WHAT CHECK: repeats the check, which prints what is missing, until it succeeds.
await() {
  say "$NODE: waiting until $1"
  deadline=$(($(date +%s) + TIMEOUT))
  until missing=$("$2" 2>&1); do
    [ "$(date +%s)" -lt "$deadline" ] || stop "$NODE: waited $TIMEOUT s until $1. $missing"
    sleep "$POLL"
  done
}

check_cluster() {
  allows changes && return
  nodes=$(docker node ls -q) || stop "docker does not answer"
  services=$(docker service ls -q) || stop "docker does not answer"
  # shellcheck disable=SC2086 # They are lists of IDs.
  found=$(docker node inspect --format "$node_format" $nodes &&
    if [ -n "$services" ]; then docker service inspect --format "$service_format" $services; fi) ||
    stop "docker does not answer"
  changed=$({ rehearsed; echo '='; echo "$found"; } | awk '$0 == "=" { now = 1; next }
    NF { count[$0] += now ? 1 : -1 }
    END { for (it in count) if (count[it]) print (count[it] > 0 ? "  now:       " : "  rehearsed: ") it }')
  [ -z "$changed" ] || stop "$(printf '%s\n' "the cluster is not as rehearsed." "$changed" \
    "Rehearse again, or set ALLOW=changes.")"
}

check_quorum() {
  [ "$role" = manager ] && ! allows quorum || return 0
  managers=$(docker node ls --filter role=manager --format '{{.ID}} {{.ManagerStatus}}') ||
    stop "docker does not answer"
  echo "$managers" | awk -v id="$id" '$1 != id && $2 ~ /^(Leader|Reachable)$/ { left++ }
    END { exit left * 2 <= NR }' ||
    stop "without $NODE the managers have no quorum. Bring the others back, or set ALLOW=quorum."
}

check_data() {
  allows data && return
  tasks=$(docker node ps --filter desired-state=running --format '{{.Name}}' "$id") ||
    stop "docker does not answer"
  for task in $tasks; do
    case " $movable_with_data " in *" ${task%.*} "*)
      stop "$task would start on another node, without its data. Pin it, or set ALLOW=data." ;;
    esac
  done
}

has_no_tasks() {
  tasks=$(docker node ps --format '{{.Name}} {{.CurrentState}}' "$id") || return
  ! echo "$tasks" | grep -Ei ' (assigned|accepted|preparing|ready|starting|running) '
}

unwatch() { unwatched="$unwatched $1"; }
has_all_tasks() {
  services=$(docker service ls --format '{{.Name}} {{.Replicas}}') || return
  echo "$services" | awk -v skip=" $unwatched $excused " '{ split($2, count, "/") }
    count[1] + 0 < count[2] + 0 && !index(skip, " " $1 " ") { print "Short: " $0; short = 1 }
    END { exit short }'
}

# A stopped node is listed as Ready for a while. Its record changes when it goes down or joins again.
has_restarted() { version=$(field .Version.Index) && [ "$version" != "$drained_version" ] || ! unlock; }
unlock() { [ "$role" != manager ] || [ -z "$UNLOCK" ] || sh -c "$UNLOCK" >/dev/null 2>&1 || :; }

is_back() {
  steady_at=$(($(date +%s) + STEADY))
  while [ "$(field .Status.State)" = ready ] &&
    { [ "$role" != manager ] || [ "$(field .ManagerStatus.Reachability)" = reachable ]; }; do
    [ "$(date +%s)" -lt "$steady_at" ] || return 0
    sleep "$POLL"
  done
  unlock
  echo "It is not ready. A locked manager needs: docker swarm unlock"
  return 1
}

reboot_node() {
  say "$NODE: rebooting"
  if [ -z "$REBOOT" ]; then
    printf 'Reboot %s now, then press Enter: ' "$NODE"
    read -r _ || stop "nobody answers. Set REBOOT to the command that reboots \$NODE."
  else
    # ssh ends with 255 when the machine closes the connection.
    sh -c "$REBOOT" || [ $? = 255 ] || stop "REBOOT has failed for $NODE"
  fi
}

# maintain NODE ID ROLE AVAILABILITY SERVICES: the services are those that wait for this node.
maintain() {
  NODE=$1 role=$3 excused=
  id=$(docker node inspect --format '{{.ID}}' "$2") || stop "docker does not find $NODE"
  if noted finished >/dev/null; then return; fi
  ADDRESS=$(field .Status.Addr) || stop "docker does not answer"
  if ! noted begun >/dev/null; then
    check_cluster
    await "all services have their tasks" has_all_tasks
    check_quorum
    check_data
    note begun
  fi
  if ! noted back >/dev/null; then
    excused=$5
    if ! drained_version=$(noted 'drained '); then
      docker node update --availability drain "$id" >/dev/null || stop "cannot drain $NODE"
      await "its tasks have stopped" has_no_tasks
      await "they run elsewhere" has_all_tasks
      drained_version=$(field .Version.Index) || stop "docker does not answer"
      note drained "$drained_version"
    fi
    if [ "$(field .Version.Index)" = "$drained_version" ]; then check_quorum; reboot_node; fi
    await "it has restarted" has_restarted
    await "it is back for $STEADY s" is_back
    note back
  fi
  excused=
  docker node update --availability "$4" "$id" >/dev/null || stop "cannot set $NODE to $4"
  await "all services have their tasks again" has_all_tasks
  note finished
}
