#!/bin/sh
# A node for the workloads echo and broadcast, in the POSIX shell.
#
# A background process writes the line "tick" every 200 to 300 ms. Ticks and the lines of standard input come through one
# pipe, so all state is in the variables of one loop. A value is sent to each neighbour at each tick until the neighbour
# acknowledges it. The neighbours are those of the topology; before it comes, all other nodes.
#
# With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
# file when it starts. It ends if the disk fails. Without a directory a killed node forgets.

journal=${1:+$1/values} node_id='' neighbours='' begun='' values=''
if [ "$journal" ]; then
  # After a failed sync, what is read may not be on the disk: write it again. The directory has the file's name.
  echo >>"$journal" && dd if="$journal" of="$journal" bs=1M conv=notrunc status=none && sync "$journal" "$1" || exit
  # A loss of power may have torn a line.
  values=$(grep -ax '\[[-0-9 ]*\]' "$journal" | tr -d '[]\n')
fi
# For each other node NODE, the values that it is known to have are in known_NODE.

# Puts the text of the value of field $1 into $value. This is enough of JSON for these workloads: values are numbers,
# lists without lists in them, and strings without quotes in them.
field() {
  value=${line#*\""$1"\":}
  if [ "$value" = "$line" ]; then
    value=''
    return
  fi
  value=${value# }
  case $value in
    \"*) value=${value#\"} value=${value%%\"*} ;;
    \[*) value=${value#\[} value=${value%%\]*} ;;
    *) value=${value%%[,\}]*} ;;
  esac
}

send() {
  printf '{"src":"%s","dest":"%s","body":{%s}}\n' "$node_id" "$1" "$2"
}

# Puts those items of the list $1 that are not in the list $2 into $rest. Spaces separate items.
subtract() {
  rest=''
  for item in $1; do
    case " $2 " in
      *" $item "*) ;;
      *) rest="$rest $item" ;;
    esac
  done
}

# Prints the names in a list of JSON with spaces.
names() {
  printf '%s' "$1" | tr '",' '  '
}

# Prints a list's items with commas.
json() {
  IFS=' '
  set -- $1
  IFS=','
  printf '[%s]' "$*"
}

start() {
  field node_id
  node_id=$value
  field node_ids
  subtract "$(names "$value")" "$node_id"
  neighbours=$rest
}

gossip() {
  for node in $neighbours; do
    eval "known=\$known_$node"
    subtract "$values" "$known"
    if [ "$rest" ]; then send "$node" "\"type\":\"gossip\",\"messages\":$(json "$rest")"; fi
  done
}

# Adds those values of the list $1 that are new to the node's.
remember() {
  subtract "$1" "$values"
  if [ "$journal" ] && [ "$rest" ]; then
    # The signal is for the whole node: this loop is one of its processes.
    echo "[$rest]" >>"$journal" && sync "$journal" || { kill $$; exit 1; }
  fi
  values=$values$rest
}

# Adds the values in the field "messages" to the node's and to those that the sender has.
learn() {
  field messages
  learned=$(printf '%s' "$value" | tr ',' ' ')
  remember "$learned"
  eval "known=\$known_$source"
  subtract "$learned" "$known"
  eval "known_$source=\$known\$rest"
}

# Handles $line. What the reply has beside its type and the number of the request is in $reply.
handle() {
  field src
  source=$value
  field type
  kind=$value
  reply=''
  case $kind in
    init) start ;;
    topology)
      field "$node_id"
      neighbours=$(names "$value")
      ;;
    echo)
      field echo
      reply=",\"echo\":\"$value\""
      ;;
    broadcast)
      field message
      remember "$value"
      ;;
    read) reply=",\"messages\":$(json "$values")" ;;
    gossip)
      learn
      send "$source" "\"type\":\"gossip_ok\",\"messages\":$(json "$learned")"
      ;;
    gossip_ok) learn ;;
  esac
  field msg_id
  if [ "$value" ]; then send "$source" "\"type\":\"${kind}_ok\",\"in_reply_to\":$value$reply"; fi
}

ticks() {
  while sleep "0.2$(($(od -A n -N 1 -t u1 /dev/urandom) % 10))"; do echo tick; done
}

{
  ticks &
  cat
  kill $!
} | while IFS= read -r line; do
  case $line in
    # When much input has gathered, as in a pause, cat writes it in pieces, and a tick may fall into a line.
    *tick)
      begun=$begun${line%tick}
      gossip
      ;;
    *)
      line=$begun$line begun=''
      handle
      ;;
  esac
done
