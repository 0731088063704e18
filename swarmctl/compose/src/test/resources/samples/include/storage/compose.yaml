services:
  db:
    image: "postgres:${VERSION}-${OWN}-${BOTH}"
    environment: [OWN]
    env_file: db.env
    volumes: ["files:/files", "./data:/data"]
volumes: {files: }
