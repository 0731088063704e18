# The storage has variables and folders of its own.
include:
  - storage/compose.yaml
  - {path: [metrics.yaml, metrics.local.yaml], env_file: metrics.env}
services:
  web:
    image: "web:${VERSION}"
    depends_on: [db, metrics]
    volumes: ["files:/files"]
