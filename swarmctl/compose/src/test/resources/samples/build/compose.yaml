services:
  short: {build: ./dir}
  nothing: {build: {target: prod}}
  address: {build: "https://git.example/shop.git#main:web"}
  inline: {build: {context: ., dockerfile_inline: "FROM alpine\nRUN true\n"}}
  long:
    image: shop/web
    build:
      context: ..
      dockerfile: web.Dockerfile
      entitlements: [network.host]
      args: {A: 1, B: , C: "${U:-c}"}
      provenance: mode=max
      sbom: true
      labels: [a=b]
      cache_from: [shop/web:cache]
      cache_to: ["type=local,dest=cache"]
      no_cache: true
      additional_contexts: {docs: ./docs, base: "service:short", image: "docker-image://alpine"}
      network: host
      pull: true
      target: prod
      shm_size: 128m
      extra_hosts: ["a=10.0.0.1"]
      isolation: default
      privileged: true
      secrets: [token, {source: token, target: other}]
      tags: [shop/web:1]
      ulimits: {nofile: 5}
      platforms: [linux/amd64, linux/arm64]
    develop:
      watch:
        - {path: ./src, action: sync, target: /src, ignore: [tmp/], include: "*.js", initial_sync: true}
        - {path: package.json, action: rebuild}
        - {path: ./conf, action: sync+exec, target: /conf, exec: {command: reload}}
secrets: {token: {environment: TOKEN}}
