#!/bin/sh
# A node for the workload echo. Standard output carries the messages, so print to >&2.

# field NAME sets $value to a number, or to the inside of a flat array or of a string without escapes.
field() {
  value=${request#*\""$1"\":}
  value=${value# }
  case $value in
    "$request") value='' ;;
    \"*) value=${value#\"} && value=${value%%\"*} ;;
    \[*) value=${value#\[} && value=${value%%\]*} ;;
    *) value=${value%%[,\}]*} ;;
  esac
}

# send DEST TYPE [FIELDS], where each field begins with a comma.
send() {
  printf '{"src":"%s","dest":"%s","body":{"type":"%s"%s}}\n' "$node_id" "$1" "$2" "$3"
}

# reply TYPE [FIELDS]
reply() {
  field msg_id
  [ -z "$value" ] || send "$source" "$1" ",\"in_reply_to\":$value$2"
}

not_implemented() {
  reply error ",\"code\":10,\"text\":\"$type is not implemented\""
}

while IFS= read -r request; do
  field src && source=$value
  field type && type=$value
  case $type in
    "init") field node_id && node_id=$value && reply init_ok ;;

    "echo") field echo && reply echo_ok ",\"echo\":\"$value\"" ;;

    *) not_implemented ;;
  esac
done
