# shellcheck shell=bash disable=SC2154 # a script sets fix_files before these functions

current_step='' is_undoing='' lacking='' unresolved=''

say() { printf '   %s\n' "$@"; }

# Before the first step, a check that got no answer has found nothing, so its message would mislead.
stop() {
  local silent='the Connect worker does not answer; start it or correct its URL, and run this script again'
  if [ ! -e "$fix_files/no-answer" ]; then
    printf 'STOPPED  %s\n' "$1" >&2
  elif [ -z "$current_step" ]; then
    printf 'STOPPED  %s\n' "$silent" >&2
  else
    printf 'STOPPED  %s\n         %s\n' "$1" "Likely cause: $silent." >&2
  fi
  echo '         Finished steps are skipped when you run this script again.' >&2
  if [ -n "$current_step" ] && is_done 1 && [ -z "$is_undoing" ]; then
    echo "         If step N was reverted, delete $fix_files/step-N.done to repeat it." >&2
  fi
  exit 1
}

lack() { lacking+=$'\n'"         - $1"; }

# A host that does not resolve is only a question, since the tools may be wrappers around kubectl exec.
stop_if_lacking() {
  local advice="only a pod can reach$unresolved; run the script in one, or wrap Kafka's tools in kubectl exec"
  if [ -n "$lacking" ]; then
    [ -z "$unresolved" ] || lack "$advice"
    stop "the script cannot go on, because:$lacking"
  fi
  [ -z "$unresolved" ] || confirm "$advice" "Can Kafka's tools reach the brokers from here?"
}

# need_host NAME is for the name of a Kubernetes Service.
need_host() { getent hosts "$1" >/dev/null 2>&1 || unresolved+=" $1"; }

# need_tool NAME also accepts Kafka's tools without .sh, as Homebrew and Confluent install them.
need_tool() {
  if command -v "$1" >/dev/null; then
    return
  elif [[ $1 != *.sh ]]; then
    lack "$1 is not on the PATH"
  elif command -v "${1%.sh}" >/dev/null; then
    set +o posix # which allows no dot in the name of a function
    eval "$1() { ${1%.sh} \"\$@\"; }"
  else
    lack "$1 is not on the PATH, with or without .sh"
  fi
}

# need_variable NAME ADVICE
need_variable() { [ -n "${!1:-}" ] || lack "$1 is not set; $2"; }

# need_admin_file ALIAS FILE VARIABLE
need_admin_file() {
  local file=${!3:-$2}
  [[ -r $file && ! -d $file ]] ||
    lack "$file cannot be read; put the client properties of an administrator of \"$1\" there, or set $3 to their path"
}

# need_files NAME... stops before the first change if data is missing, which would otherwise read as an empty value.
need_files() {
  local name
  [ -d "$fix_files" ] || stop "$fix_files is missing; keep it beside this script"
  rm -f -- "$fix_files/no-answer"
  for name in "$@"; do
    [[ -r $fix_files/$name && -s $fix_files/$name ]] || stop "$fix_files/$name is missing or empty; write the script again"
  done
}

read_file() { cat -- "$fix_files/$1"; }

# retry_curl ARGUMENT... repeats a request for two minutes while Connect answers 409, as it does during a rebalance,
# or 500 or 503, as when its leader has left. It often runs in a subshell, so a file notes that the worker was unreachable.
retry_curl() {
  local body='' error end=$((SECONDS + 120)) attempt
  [[ " $* " != *' -d @- '* ]] || body=$(cat)
  [ ! -e "$fix_files/no-answer" ] || rm -f -- "$fix_files/no-answer"
  for ((attempt = 1; attempt <= 60 && SECONDS < end; attempt++)); do
    { error=$(printf %s "$body" | curl "$@" 2>&1 >&3); } 3>&1 && return 0
    [[ $error =~ error:\ (409|500|503) ]] || break
    [ "$attempt" -gt 1 ] || say "Connect answered ${BASH_REMATCH[1]}, and may be rebalancing; trying again" >&2
    sleep 2
  done
  [[ ! $error =~ curl:\ \((6|7|28)\) ]] || : >"$fix_files/no-answer"
  [ -z "$error" ] || printf '%s\n' "$error" >&2
  return 1
}

# require TEST MESSAGE [SECONDS] gives TEST that long to hold.
require() {
  local left
  for ((left = ${3:-0}; left > 0; left -= 2)); do
    "$1" && return 0
    sleep 2
  done
  "$1" || stop "$2"
}

# confirm LINE... goes on only if the operator answers yes.
confirm() {
  local answer=
  say "$@"
  printf '   Type yes to go on: '
  read -r answer
  echo
  [ "$answer" = yes ] || stop 'the answer was not yes'
}

# offer FUNCTION COMMAND leaves it to the operator whether and when a command runs.
offer() {
  local answer=
  say "$2"
  printf '   Type yes to run it, or done if it has served its purpose: '
  read -r answer
  echo
  case $answer in
    yes) "$1" ;;
    done) ;;
    *) stop 'the answer was neither yes nor done' ;;
  esac
}

# wait_until SECONDS TEST REPORT REFRESH GOAL MESSAGE [OBSTACLE_TEST MESSAGE]... repeats TEST until it holds, and REFRESH
# every ten seconds. An obstacle ends the wait once it was seen five times in a row, or for ten seconds, since a status may
# be older than the change.
wait_until() {
  local limit=$1 test=$2 report=$3 refresh=$4 goal=$5 failure=$6 start waited output obstacle shown='' sightings=0
  local first_sighting next_report=6 next_refresh=4
  shift 6
  say "waiting until $goal (at most $limit s)"
  start=$(date +%s)
  until output=$("$test" 2>&1); do
    if [[ $shown != *"$output"* ]]; then # each warning or error is shown once
      say "$output"
      shown+=$output
    fi
    if obstacle=$(first_obstacle "$@"); then sightings=$((sightings + 1)); else sightings=0; fi
    ((sightings > 1)) || first_sighting=$SECONDS
    ((SECONDS - first_sighting < 10)) || sightings=5 # each look with Kafka's tools takes seconds
    waited=$(($(date +%s) - start))
    if ((waited >= next_report || waited >= limit || sightings == 5)); then
      say "after $waited s:"
      "$report"
      next_report=$((waited + 30))
    fi
    [ "$sightings" -lt 5 ] || stop "$obstacle"
    [ "$waited" -lt "$limit" ] || stop "timed out: $failure"
    if ((waited >= next_refresh)); then
      "$refresh" >/dev/null 2>&1
      next_refresh=$((waited + 10))
    fi
    sleep 2
  done
}

# report WANTED COMMAND... shows what a wait wants, and what COMMAND prints.
report() {
  local found
  found=$("${@:2}" 2>/dev/null)
  found=${found//$'\n'/ }
  say "  wanted: $1" "  found:  ${found:-nothing}"
}

# stay SECONDS TEST WAIT MESSAGE returns once TEST has held for that long. After a lapse, WAIT waits for it again.
stay() {
  local period=$1 test=$2 wait=$3 failure=$4 output lapses=0 slept=0 since=$SECONDS
  say "checking that this lasts for $period s"
  while ((slept < period && SECONDS - since < period)); do
    sleep 2
    slept=$((slept + 2))
    output=$("$test" 2>&1) && continue
    ((++lapses < 5)) || stop "it does not last: $failure"
    "$wait"
    slept=0 since=$SECONDS
  done
}

first_obstacle() {
  while [ $# -gt 0 ]; do
    if "$1" >/dev/null 2>&1; then
      printf %s "$2"
      return 0
    fi
    shift 2
  done
  return 1
}

# record STATE notes the progress of the current step. It has begun once its checks have passed.
record() { : >"$fix_files/step-$current_step.$1" || stop "the progress cannot be stored in $fix_files"; }

forget() {
  rm -f -- "$fix_files/finished" "$fix_files/step-$current_step.$1" || stop "the progress cannot be stored in $fix_files"
}

is_done() { [ -e "$fix_files/step-$1.done" ]; }

# step NUMBER FUNCTION TITLE runs a step, unless an earlier run has finished it.
step() {
  printf '%s. %s\n' "$1" "$3"
  if is_done "$1"; then
    say 'done before'
    return
  fi
  current_step=$1
  "$2" || stop "step $1 failed"
  record begun
  record 'done'
}

# undo NUMBER FUNCTION TITLE takes a step back, if it was begun.
undo() {
  printf 'Undo %s. %s\n' "$1" "$3"
  if [ ! -e "$fix_files/step-$1.begun" ]; then
    say 'not run, or undone before'
    return
  fi
  current_step=$1 is_undoing=yes
  "$2" || stop "the undo of step $1 failed"
  forget 'done'
  forget begun
}

# finish MESSAGE
finish() {
  if [ -n "$current_step" ]; then
    echo "DONE  $1"
  else
    echo 'DONE  No step was left, so nothing was run or checked. For a new fault, write a new script.'
  fi
}
