#!/bin/sh
# Replays each stored run in /payload/host as the user $ACCOUNT.
export EDDY_IMAGES=/payload/images
chown -hR "$ACCOUNT:$ACCOUNT" /payload
for run in host/*/; do
  name=$(basename "$run")
  echo "Replaying $name on Linux $(uname -r) as $ACCOUNT."
  su "$ACCOUNT" -c "eddy replay host/$name/latest --directory projects/$name --store /out/$name --quiet" > "/out/$name.txt" 2>&1
done
# run.py checks the stored replays.
exit 0
