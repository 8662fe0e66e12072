#!/bin/sh
# Usage: write-fixture.sh LAUNCHER HOST:HTTP_PORT ARCHIVE
# Fills the registry of a new, running broker and backs it up, for RegistryRestoreTest. Never rewrite a released fixture.
set -eu
address=$2
call() { curl -fsS -o /dev/null -X "$1" -H 'Content-Type: application/json' -d "${3:-}" "http://$address$2"; }

call POST /subjects/address/versions '{"schema":"{\"type\":\"record\",\"name\":\"Address\",\"doc\":\"Straße\",\"fields\":[]}"}'
call POST /subjects/person/versions '{"references":[{"name":"Address","subject":"address","version":1}],
  "schema":"{\"type\":\"record\",\"name\":\"Person\",\"fields\":[{\"name\":\"home\",\"type\":\"Address\"}]}"}'
call POST /subjects/proto/versions '{"schemaType":"PROTOBUF","schema":"syntax = \"proto3\"; message Order { int64 id = 1; }"}'
call POST /subjects/json/versions '{"schemaType":"JSON","schema":"{\"type\": \"object\"}"}'
call POST /subjects/soft/versions '{"schema":"\"int\""}'
call POST /subjects/purged/versions '{"schema":"\"long\""}'
call DELETE /subjects/soft
call DELETE /subjects/purged
call DELETE '/subjects/purged?permanent=true'
call PUT /config '{"compatibility":"FULL"}'
call PUT /mode/json '{"mode":"READONLY"}'
"$1" backup create "$3" --admin "$address"
