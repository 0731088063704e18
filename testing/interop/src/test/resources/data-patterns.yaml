# Each service appends its version to a file once, so the files show whether it kept its data.
x-writer: &writer
  image: tools:latest
  restart: always
  stop_signal: SIGKILL
  environment: {VERSION: "${VERSION}"}
  command: [bash, -c, '[[ $$(cat /data/log) = *v$$VERSION* ]] || echo v$$VERSION >> /data/log; sleep 9999']
x-reader: &reader
  <<: *writer
  command: [sleep, "9999"]

services:
  existing: {<<: *writer, volumes: ["${DISK}/existing:/data"]}
  missing: {<<: *writer, volumes: ["${DISK}/new/missing:/data"]}
  parent: {<<: *reader, volumes: ["${DISK}/new:/data:ro"]}
  file: {<<: *writer, volumes: ["${DISK}/file:/data/log"]}
  declared: {<<: *writer, image: "${REGISTRY}/declared:1"}
  bound: {<<: *writer, volumes: ["bound:/data"]}
  socket: {<<: *writer, volumes: ["memory:/data"], command: [bash, -c, 'echo up > /data/log; sleep 9999']}
  client: {<<: *reader, volumes: ["memory:/data"]}
  web: {<<: *reader, volumes: ["./www:/data:ro"]}
  certificates: {<<: *writer, profiles: [tools], volumes: ["./www:/data"]}

volumes:
  bound: {driver_opts: {type: none, o: bind, device: "${DISK}/bound"}}
  memory: {driver_opts: {type: tmpfs, device: tmpfs}}
