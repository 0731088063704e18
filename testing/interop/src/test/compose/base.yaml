services:
  base:
    image: tools:latest
    stop_grace_period: 2s
    environment: {INHERITED: "yes", VERSION: "${VERSION}"}
