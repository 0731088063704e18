# Each attribute in its shortest form.
name: forms
services:
  web:
    annotations: [team=shop, empty]
    attach: false
    blkio_config:
      weight: 300
      weight_device: [{path: /dev/sda, weight: 400}]
      device_read_bps: [{path: /dev/sda, rate: 12mb}]
      device_read_iops: [{path: /dev/sda, rate: 120}]
      device_write_bps: [{path: /dev/sda, rate: 1024k}]
      device_write_iops: [{path: /dev/sda, rate: 30}]
    cap_add: [NET_ADMIN]
    cap_drop: [ALL]
    cgroup: private
    cgroup_parent: /shop
    command: serve --greeting "hello world" it\'s
    configs: [motd]
    cpu_count: 2
    cpu_percent: 50
    cpu_period: 100000
    cpu_quota: 50000
    cpu_rt_period: 400000
    cpu_rt_runtime: 95000
    cpu_shares: 512
    cpus: 0.5
    cpuset: 0-1
    credential_spec: {file: spec.json}
    depends_on: [db]
    deploy:
    device_cgroup_rules: ["c 1:3 mr"]
    devices: [/dev/fuse, "/dev/ttyUSB0:/dev/tty0", "/dev/sda:/dev/xvda:r"]
    dns: 9.9.9.9
    dns_opt: [use-vc]
    dns_search: shop.example
    domainname: shop.example
    entrypoint: /start.sh
    env_file: web.env
    environment: [COLOUR=blue, "EMPTY=", NOT_SET]
    expose: [80, "9000-9010"]
    external_links: ["other_db:mysql"]
    extra_hosts: ["printer:10.0.0.9", "v6=[fd00::1]"]
    gpus: all
    group_add: [audio, 1000]
    healthcheck: {test: curl -f localhost, interval: 1m30s, timeout: 10s, retries: 3, start_period: 1d2h, start_interval: 500ms}
    hostname: web
    image: nginx:1.27
    init: true
    ipc: shareable
    isolation: default
    label_file: web.labels
    labels: [com.example.team=shop, com.example.empty]
    links: ["db:database"]
    logging: {driver: json-file, options: {max-size: 10m, max-file: 3}}
    mac_address: 02:42:ac:11:65:43
    mem_limit: 1.5gb
    mem_reservation: 512m
    mem_swappiness: 60
    memswap_limit: 2gb
    networks: [front, back]
    oom_kill_disable: true
    oom_score_adj: -500
    pid: host
    pids_limit: 100
    platform: linux/amd64
    ports: [80, "8080:80/tcp", "127.0.0.1:8443:443", "9000-9002:90-92/udp", "7000-7005:70", "[::1]:6000:60"]
    privileged: true
    pull_policy: if_not_present
    read_only: true
    restart: unless-stopped
    runtime: runc
    scale: 2
    secrets: [password]
    security_opt: [label=disable]
    shm_size: 64m
    stdin_open: true
    stop_grace_period: 1m30s
    stop_signal: SIGUSR1
    storage_opt: {size: 1G}
    sysctls: [net.core.somaxconn=1024]
    tmpfs: /run
    tty: true
    ulimits: {nofile: 1024}
    user: "1000:1000"
    userns_mode: host
    uts: host
    volumes: [data:/data, ./conf:/etc/conf:ro, /cache, "~/media:/media:rslave,z", "data:/copy:nocopy"]
    volumes_from: [db:ro]
    working_dir: /srv
    x-own: {list: [1, two, true, null], text: y}
  db:
    image: postgres:17
    container_name: shop-db
    network_mode: none
networks:
  front:
  back:
volumes:
  data:
configs:
  motd: {content: "Hello.\n"}
secrets:
  password: {file: ./password.txt}
