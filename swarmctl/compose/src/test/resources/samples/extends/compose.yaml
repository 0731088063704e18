# Folders and files of a base are found where the base is.
services:
  web:
    extends: {file: common/base.yaml, service: web}
    environment: {B: web}
    ports: ["81:80"]
  worker:
    extends: web
    command: work
    ports: !reset []
