# Attributes that came after Docker Compose 2.40.
services:
  web:
    image: web
    pull_policy: every_12h
    pull_refresh_after: 12h
    use_api_socket: true
    pre_start:
      - {command: ./migrate, image: tools, per_replica: true}
    build: {context: ., no_cache_filter: stage, ssh: [default, key=~/.ssh/id]}
