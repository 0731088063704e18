services:
  included:
    image: tools:with-entrypoint
    stop_grace_period: 1s
    network_mode: none
    volumes: [./compose.yaml:/files/itself:ro]
