set -euf
: "${REBOOT:=}" "${BOOT_ID:=}" "${UNLOCK:=}" "${RESTARTED:=}" "${ALLOW:=}"
: "${TIMEOUT:=900}" "${STEADY:=20}" "${POLL:=2}" "${PROGRESS:=swarmlab-maintain-$rehearsal.progress}"
export NODE ADDRESS

print() { printf '%s\n' "$@"; }
say() { print "$(date +%T) $*"; }
stop() { print "stopped: $*" "Run the script again to go on from here." >&2; exit 1; }
allows() { case ",$ALLOW," in *",$1,"*) ;; *) return 1 ;; esac; }
now() { date +%s; }
seconds() { case $2 in '' | *[!0-9]* | 0?*) stop "$1 is '$2'. It must be a whole number of seconds." ;; esac; }

# The progress is a list of lines: SUBJECT KEY VALUE. Of those with the same subject and key, the last one counts.
note() { print "$subject $*" >>"$PROGRESS" || stop "cannot write $PROGRESS"; }
noted() {
  awk -v key="${2:-$subject} $1 " 'index($0, key) == 1 { value = substr($0, length(key) + 1) }
    END { print value }' <"$PROGRESS"
}

begin() {
  seconds TIMEOUT "$TIMEOUT"
  seconds STEADY "$STEADY"
  seconds CALL_TIMEOUT "${CALL_TIMEOUT:=$((TIMEOUT < 30 ? TIMEOUT + 1 : 30))}"
  subject=: call='' rebooting='' work=$(mktemp -d) || stop "cannot make a temporary folder"
  trap 'end $call $rebooting; rm -rf "$work"' EXIT
  trap 'stop interrupted' HUP INT TERM
  [ -s "$PROGRESS" ] || note rehearsal "$rehearsal"
  [ -f "$PROGRESS" ] || stop "PROGRESS is $PROGRESS. It must be a plain file."
  [ "$(noted rehearsal)" = "$rehearsal" ] ||
    stop "$PROGRESS is not from this script. See that no node is left drained, then remove it or set PROGRESS."
  start="$$ ${work##*/}"
  note start "$start"
}

# Stops if the script was killed, which this subshell would outlive, or if a later start of it has taken over.
check_in_charge() {
  kill -0 $$ 2>/dev/null || stop interrupted
  [ "$(noted start :)" = "$start" ] || stop "a later start of the script has taken over"
}

# end PID...: ends these processes and those below them. In the background, Ctrl-C does not reach them.
end() {
  [ $# != 0 ] || return 0
  # shellcheck disable=SC2046 # It is a list of numbers.
  kill "$@" $(ps -A -o pid= -o ppid= 2>/dev/null | awk -v roots="$*" '{ parent[$1] = $2 }
    END { for (it in parent) for (up = parent[it]; up > 1 && up in parent; up = parent[up])
      if (index(" " roots " ", " " up " ")) print it }') 2>/dev/null || :
}

# run COMMAND...: sets $answer, or fails and sets $problem. The command is killed after $CALL_TIMEOUT seconds.
run() {
  check_in_charge
  # Use new output files, because a child of a killed command may still write to the old ones.
  rm -f "$work/answer" "$work/problem"
  "$@" </dev/null >"$work/answer" 2>"$work/problem" &
  call=$! code=0
  # shellcheck disable=SC2016 # They are the arguments of that shell.
  sh -c 'left=$2; while sleep 1 && kill -0 "$1"; do [ $((left -= 1)) -gt 0 ] || kill -9 "$1"; done' \
    sh "$call" "$CALL_TIMEOUT" </dev/null >/dev/null 2>&1 &
  wait "$call" 2>/dev/null || code=$?
  call='' answer=$(cat "$work/answer")
  case $code in
    0) return 0 ;;
    137) problem="no answer within $CALL_TIMEOUT s" ;;
    *) problem="exit code $code. $(cat "$work/problem")" ;;
  esac
  return 1
}

# Runs a command, and fails if it prints nothing. Even an empty list has a heading, so no output means a failure.
answers() { run "$@" && problem="it printed nothing" && [ -n "$answer" ]; }
ask() { answers docker "$@" || { problem="docker $1 $2: $problem"; return 1; }; }
must() { "$@" || stop "$NODE: $problem"; }
rows() { print "$answer" | sed "1d; s/^/$1 /"; }

# await WHAT CHECK: repeats the check, which sets $problem, until it succeeds.
await() {
  say "$NODE: waiting until $1"
  deadline=$(($(now) + TIMEOUT))
  until "$2"; do
    [ "$(now)" -lt "$deadline" ] || stop "$NODE: waited $TIMEOUT s until $1. $problem"
    sleep "$POLL"
  done
}

# Sets $view to the services, tasks and nodes. The nodes come last, since it matters most that they are fresh.
survey() {
  ask service ls --format 'table {{.ID}} {{.Name}} {{.Replicas}} {{.Mode}}' || return
  view=$(rows service)
  services=$(print "$view" | awk '{ print $2 }')
  if [ -n "$services" ]; then
    # shellcheck disable=SC2086 # It is a list of IDs.
    ask service ps --no-resolve --format 'table @{{.Node}} {{.DesiredState}} {{.CurrentState}} {{.Name}}' \
      $services || return
    view=$(print "$view"; rows task)
  fi
  ask node ls --format 'table @{{.ID}} {{.Status}} {{.Availability}} {{.ManagerStatus}}' || return
  nodes=$(rows node)
  view=$(print "$nodes" "$view")
}

# judge PROGRAM: fails if this awk program, which reads $view, prints a problem.
judge() {
  problem=$(print "$view" | awk -v me="@$id" -v unwatched="$unwatched" -v short="$short $waiting" -v down="$down" \
    -v global="$global" -v movable="$movable_with_data" -v unsaved="$unsaved_data" -v unknown="$unknown_data" '
    function among(list, it) { return index(" " list " ", " " it " ") }
    $1 == "node" { state[$2] = $3; availability[$2] = $4; raft[$2] = $5 }
    $1 == "service" { name[substr($2, 1, 12)] = $3 }
    $1 == "task" { service = name[substr($NF, 1, 12)]; task = service substr($NF, index($NF, ".")) }
    '"$1") && [ -z "$problem" ]
}

# shellcheck disable=SC2016 # These are awk programs.
{
  is_ready() { judge 'END { if (state[me] != "Ready") print "It is not Ready." }'; }
  is_drained() { judge 'END { if (availability[me] != "Drain") print "It is not drained." }'; }
  is_empty() {
    judge '$1 == "task" && $2 == me && $4 ~ /^(Assigned|Accepted|Preparing|Ready|Starting|Running)$/ {
      print "Still there: " task }'
  }
  keeps_data() {
    allows data || judge '$1 == "task" && $2 == me && $3 ~ /^(Ready|Running)$/ && among(movable, service) {
      print task " would start on another node, without its data. Pin it, or set ALLOW=data." }
      $1 == "task" && $2 == me && $3 ~ /^(Ready|Running)$/ && among(unsaved, service) {
      print task " would lose its data, which no volume holds. Move it into one, or set ALLOW=data." }'
  }
  spares_unknown_data() {
    allows data || allows unknown-data ||
      judge '$1 == "task" && $2 == me && $3 ~ /^(Ready|Running)$/ && among(unknown, service) {
        print task " may keep data that a new task would lack. If not, state that under workloads, or set ALLOW=unknown-data." }'
  }
  keeps_quorum() {
    allows quorum || judge '$1 == "node" && $5 != "" { all++ }
      $1 == "node" && $2 != me && $3 == "Ready" && $5 ~ /^(Leader|Reachable)$/ { left++ }
      END { if (raft[me] != "" && left * 2 <= all)
        print "Without it the managers have no quorum. Bring the others back, or set ALLOW=quorum." }'
  }
  # `docker service ls` counts the tasks of a dead node as running, so only its wanted number is used.
  has_tasks() {
    judge '$1 == "service" && $NF != "job" && ! among(unwatched, $3) { split($4, of, "/"); want[$3] = of[2] + 0 }
      $1 == "task" && $3 == "Running" && $4 == "Running" && state[$2] == "Ready" && availability[$2] != "Drain" {
        has[service]++ }
      END { for (it in want) {
        need = among(short, it) && want[it] ? 1 : want[it]
        if (among(global, it) && need == 0) need = 1
        if (has[it] < need && ! among(down, it))
          print "Short: " it " has " (has[it] + 0) " of " need " tasks on ready nodes." } }'
  }
}
has_all_tasks() { survey && has_tasks; }
has_no_tasks() { survey && is_drained && is_empty; }
can_reboot() {
  look && { [ -z "$boot_command" ] || read_boot; } && has_no_tasks && has_tasks && is_ready && keeps_quorum
}

# check_cluster AVAILABILITY: stops if the nodes or services differ from the rehearsal. If this node is drained, it
# counts as having AVAILABILITY, since an earlier start of the script may have drained it.
check_cluster() {
  allows changes && return
  # shellcheck disable=SC2046 # It is a list of IDs.
  must ask node inspect --format "$node_format" $(print "$nodes" | awk '{ print substr($2, 2) }')
  found=$answer
  if [ -n "$services" ]; then
    # shellcheck disable=SC2086 # It is a list of IDs.
    must ask service inspect --format "$service_format" $services
    found=$(print "$found" "$answer")
  fi
  changed=$({ rehearsed | sed 's/^/-/'; print "$found" | sed 's/^/+/'; } |
    awk -v drained="+node $NODE $role drain " -v as_before="+node $NODE $role $1 " '
    index($0 " ", drained) == 1 { $0 = substr(as_before, 1, length(as_before) - 1) substr($0, length(drained)) }
    length($0) > 1 { count[substr($0, 2)] += /^\+/ ? 1 : -1 }
    END { for (it in count) if (count[it]) print (count[it] > 0 ? "  now:       " : "  rehearsed: ") it }')
  [ -z "$changed" ] ||
    stop "$(print "the cluster is not as rehearsed." "$changed" "Rehearse again, or set ALLOW=changes.")"
}

# Finds the node, and the one that `docker` talks to.
identify() {
  must ask info --format '{{with .Swarm}}{{.NodeID}} {{with .Cluster}}{{.ID}}{{end}}{{end}}'
  entry=${answer% *} swarm=${answer#* }
  must ask node inspect --format '{{.ID}} {{.Spec.Role}}' "$subject"
  id=${answer% *} role=${answer#* }
  [ -n "$swarm" ] || stop "docker info does not say which swarm this is"
  case $(noted swarm :) in
    '') (subject=: && note swarm "$swarm") ;;
    "$swarm") ;;
    *) stop "$PROGRESS is about another swarm. Point docker at that one, or set PROGRESS." ;;
  esac
}

# Sets $ADDRESS, and guards against a name or address with which ssh would reach another machine. A leader can have
# 0.0.0.0 in its status, and nodes behind NAT have the address of the gateway.
find_address() {
  # shellcheck disable=SC2046 # It is a list of IDs.
  must ask node inspect --format \
    '{{.ID}} {{.Status.State}} @{{.Description.Hostname}} {{with .ManagerStatus}}{{.Addr}}{{end}} @{{.Status.Addr}}' \
    $(print "$nodes" | awk '{ print substr($2, 2) }')
  found=$(print "$answer" | awk -v id="$id" '
    function local(it) { it = tolower(it); sub(/%.*/, "", it); sub(/^[0:]*:ffff:/, "", it)
      return it ~ /^(0\.|127\.|localhost|-)/ || it ~ /^[0:]*1?$/ }
    { at = NF == 5 ? $4 : ""; sub(/:[0-9]+$/, "", at); gsub(/^\[|\]$/, "", at)
      if (local(at)) at = substr($NF, 2) }
    $1 == id { address = at; name = substr($3, 2); next }
    $2 == "ready" { taken[at]; taken[$3] }
    END { print (local(name) || ("@" name) in taken ? "shared" : "own"),
      (local(address) ? "local" : address in taken ? "shared" : "own"), address }')
  ADDRESS=${found##* }
  case $found in
    *' local '*) doubt="its address is '$ADDRESS', which would be this machine" ADDRESS=unknown.invalid ;;
    *' shared '*) doubt="another node has its address $ADDRESS too" ADDRESS=unknown.invalid ;;
    shared*) case $REBOOT in *NODE*) doubt="its name also means another machine" ;; *) return 0 ;; esac ;;
    *) return 0 ;;
  esac
  [ -z "$REBOOT$BOOT_ID$UNLOCK" ] || allows address ||
    stop "$NODE: $doubt. If REBOOT, BOOT_ID and UNLOCK find it in another way, set ALLOW=address."
}

# Sets $boot_command. The machine that runs this script knows its own boot.
choose_boot_command() {
  boot_command=$BOOT_ID
  if [ -z "$BOOT_ID" ] && [ "$entry" = "$id" ] && [ "$(uname -n)" = "$NODE" ] &&
    [ -r /proc/sys/kernel/random/boot_id ]; then
    boot_command='cat /proc/sys/kernel/random/boot_id'
  fi
  # Record the boot ID under a checksum of its command, because the outputs of different commands cannot be compared.
  boot_key=boot-$(print "$boot_command" | cksum | awk '{ print $1 }')
}
read_boot() {
  answers sh -c "$boot_command" || { problem="BOOT_ID: $problem"; return 1; }
  boot=$(print "$answer" | cksum)
}
check_boot_command() {
  [ -n "$boot_command" ] || return 0
  must read_boot
  first=$boot
  sleep 1
  must read_boot
  [ "$boot" = "$first" ] || stop "$NODE: BOOT_ID prints something else each time. Only a boot may change it."
}

# Succeeds if the node is up. Sets $version, and records in the progress file if the node is down.
look() {
  if ask node inspect --format \
    '{{.Version.Index}} {{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}' "$id"; then
    version=${answer%% *} before=$seen seen=${answer#* }
    case $seen in 'ready ' | 'ready reachable') return 0 ;; esac
    # In an election, nodes are Unknown, and a manager may be Unreachable for a moment.
    case "$before/$seen" in */down* | *unreachable/*unreachable) [ "$(noted away)" = yes ] || note away yes ;; esac
    problem="It is ${seen% }."
  else
    seen='' failure=$problem
    if [ "$entry" = "$id" ] && [ "$(noted away)" = no ]; then
      # The client talks to the node that reboots. Ask for its version, which works even without a quorum.
      case $failure in
        *unlock*) note away silent ;;
        *) ask version --format '{{.Server.Version}}' || note away silent ;;
      esac
    fi
    problem=$failure
  fi
  return 1
}

# Succeeds if the boot ID has changed. Without one, the reboot must have been accepted, and the node down after it.
has_restarted() {
  if [ -n "$(noted "$boot_key")" ]; then
    read_boot && problem="BOOT_ID prints the same as before." && [ "$boot" != "$(noted "$boot_key")" ]
    return
  fi
  [ "$(noted accepted)" = yes ] || return
  case $(noted away) in
    yes) ;;
    silent) [ -n "$seen" ] && [ "$version" != "$(noted version)" ] ;;
    *) return 1 ;;
  esac
}

goes_away() {
  if look; then problem="It is still Ready."; else steady_at=''; [ "$(noted away)" != silent ] || unlock; fi
  has_restarted && return
  [ -z "$boot_command" ] || return
  problem="$problem If it has restarted, set RESTARTED=$NODE; otherwise the next start reboots it. BOOT_ID would tell."
  # A label or an election changes the record too, just like a reboot that is over before the managers miss the node.
  case $seen in ready*) [ "$version" != "$(noted version)" ] || return ;; *) return 1 ;; esac
  [ "$(now)" -le "${steady_at:=$(($(now) + STEADY))}" ] ||
    stop "$NODE: cannot tell whether it has restarted, since it was never Down. $problem"
  return 1
}

unlock() {
  [ "$role" = manager ] || return 0
  failure="$problem A locked manager needs: docker swarm unlock"
  if [ -z "$UNLOCK" ] || run sh -c "$UNLOCK"; then problem=$failure; else problem="$failure. UNLOCK: $problem"; fi
}

is_back() {
  steady_at=$(($(now) + STEADY))
  while look; do
    [ "$(now)" -lt "$steady_at" ] || return 0
    sleep "$POLL"
  done
  unlock
  return 1
}

send_reboot() {
  code=0
  if [ -n "$REBOOT" ]; then
    sh -c "$REBOOT" || code=$?
  else
    printf 'Reboot %s now, then press Enter: ' "$NODE"
    read -r _ || code=1
  fi
  print "$code" >"$work/code"
}

# The reboot runs in the background, since the node may go down and come back before it ends.
reboot_node() {
  check_in_charge
  note away no
  note version "$version"
  [ -z "$boot_command" ] || note "$boot_key" "$boot"
  note asked "$id $role $entry $ADDRESS"
  say "$NODE: rebooting"
  rm -f "$work/code" "$work/said"
  { (send_reboot <&3 2>&1 >&4 | tee "$work/said" >&2; exit) & } 3<&0 4>&1
  rebooting=$! deadline=$(($(now) + TIMEOUT))
  until [ -s "$work/code" ]; do
    [ -z "$REBOOT" ] || [ "$(now)" -le "$deadline" ] || stop "REBOOT has not ended for $NODE within $TIMEOUT s"
    look || :
    [ -s "$work/code" ] || sleep "$POLL"
  done
  rebooting='' code=$(cat "$work/code")
  [ "$code" = 0 ] || [ -n "$REBOOT" ] || stop "nobody answers. Set REBOOT to the command that reboots \$NODE."
  # ssh ends with 255 when the machine closes the connection, but also when it never got in.
  if [ "$code" = 255 ] && sleep 1 &&
    ! grep -Eq '^ssh: |Permission denied|Host key verif|exchange|authentication fail' "$work/said"; then code=0; fi
  [ "$code" = 0 ] || stop "REBOOT has failed for $NODE"
  note accepted yes
}

# An earlier start has asked for the reboot. Docker may not answer now, if this is the manager that it talks to.
resume() {
  # shellcheck disable=SC2046 # They are four words.
  set -- $(noted asked)
  id=$1 role=$2 entry=$3 ADDRESS=${4:-}
  choose_boot_command
  await "it is up for $STEADY s" is_back
  if [ -n "$(noted restarted)" ] || [ "$RESTARTED" = "$NODE" ]; then note restarted yes; return; fi
  if has_restarted; then note restarted yes; else say "$NODE: nothing shows that it has restarted"; fi
}

# drain_and_reboot WAITING DOWN. Anything may have happened since an earlier start, so all checks come before each reboot.
drain_and_reboot() {
  identify
  must survey
  if [ -n "$(noted begun)" ] && is_drained; then
    check_cluster "$availability"
  else
    check_cluster drain
    await "all services have their tasks" has_all_tasks
  fi
  must is_ready
  find_address
  choose_boot_command
  check_boot_command
  must keeps_quorum
  must keeps_data
  must spares_unknown_data
  note begun yes
  # Forget an earlier accepted reboot, because a node that goes down from here on does not prove that it happened.
  note accepted no
  waiting=$1 down=$2
  must ask node update --availability drain "$id"
  await "its tasks have stopped" has_no_tasks
  await "they run elsewhere" can_reboot
  reboot_node
  steady_at=''
  await "it has restarted" goes_away
  note restarted yes
  await "it is back for $STEADY s" is_back
}

unwatch() { unwatched="$unwatched $1"; }

# maintain NODE ID ROLE AVAILABILITY WAITING [DOWN]: drains, reboots and restores a node. WAITING lists the services
# with tasks that wait for this node, and DOWN the services that have no running task without it.
maintain() {
  NODE=$1 subject=$2 role=$3 availability=$4 waiting='' down='' seen=''
  if [ -n "$(noted finished)" ]; then say "$NODE: done since $(noted finished)"; return; fi
  [ -z "$(noted asked)" ] || resume
  [ -n "$(noted restarted)" ] || drain_and_reboot "$5" "${6:-}"
  waiting='' down=''
  must ask node update --availability "$availability" "$id"
  await "all services have their tasks again" has_all_tasks
  note finished "$(date '+%F %T')"
}

begin
