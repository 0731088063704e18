services:
  web:
    extends: base
    ports: ["80:80"]
    build: .
  base:
    image: "base:${TAG:-1}"
    env_file: base.env
    environment: [A=base, B=base]
    volumes: ["./files:/files"]
    command: serve
  broken: {unknown: attribute}
