#!/bin/sh
# A blocking client program. A request's key selects its behaviour; by default, the value is the process ID.
echo 'a banner'
echo '{"ready": true}'
while read -r line; do
  id=${line%%,*}
  case $line in
    *'"crash"'*) echo 'a stack trace' >&2 && exit 3 ;;
    *'"garbage"'*) echo 'connecting...' ;;
    *'"other-id"'*) echo '{"id": 99, "ok": true, "value": "x"}' ;;
    *'"no-value"'*) echo "$id"', "ok": true}' ;;
    *'"both"'*) echo "$id"', "ok": true, "value": null, "error": "lost"}' ;;
    *'"flood"'*) head -c 2000000 /dev/zero ;;
    *'"refuse"'*) echo "$id"', "ok": false, "refused": true, "error": "follower"}' ;;
    *'"error"'*) echo "$id"', "ok": false, "error": "lost"}' ;;
    *'"hang"'*) echo $$ >>hung && sleep 600 ;;
    *'"late"'*)
      until [ -e go ]; do sleep 0.02; done
      echo "$id"', "ok": true, "value": "late"}'
      ;;
    *'"status"'*) echo "$id"', "ok": true, "role": "leader", "leader": "", "term": 0}' ;;
    *) echo "$id"', "ok": true, "swapped": false, "value": "'$$'"}' ;;
  esac
done
