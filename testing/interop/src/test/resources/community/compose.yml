# Programs that do what those do which people run in their swarms, with the settings those come with.
version: "3.8"

x-program: &program
  image: ${IMAGE}
  environment: {PYTHONPATH: /, NODE: "{{.Node.Hostname}}"}
  volumes:
    - /var/run/docker.sock:/var/run/docker.sock

services:
  agent:
    <<: *program
    command: [python3, /agent.py]
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - /:/host:ro
      - /proc:/host-proc:ro
    configs: [{source: engine, target: /engine.py}, {source: agent, target: /agent.py}]
    networks: [agents]
    deploy:
      mode: global
      placement:
        constraints: [node.platform.os == linux]

  proxy:
    <<: *program
    command: [python3, /proxy.py]
    configs: [{source: engine, target: /engine.py}, {source: proxy, target: /proxy.py}]
    networks: [front]
    deploy:
      placement:
        constraints: [node.role == manager]

  timer:
    <<: *program
    command: [python3, /timer.py]
    configs: [{source: engine, target: /engine.py}, {source: timer, target: /timer.py}]
    deploy:
      placement:
        constraints:
          - "node.role == manager"

  page:
    image: ${IMAGE}
    command: [python3, -m, http.server, "8000"]
    networks: [front]
    deploy:
      labels:
        - proxied=true

  job:
    image: ${IMAGE}
    command: [sleep, "0"]
    deploy:
      replicas: 0
      labels: {timed: "true"}
      restart_policy: {condition: none}

networks:
  front:
  agents:
    driver: overlay
    attachable: true

configs:
  engine: {file: engine.py}
  agent: {file: agent.py}
  proxy: {file: proxy.py}
  timer: {file: timer.py}
