# Networks, volumes, configs and secrets.
version: "3.9"
services:
  web:
    image: nginx
    networks: [plain, full, outside, renamed, former]
    volumes: ["plain:/a", "full:/b", "outside:/c", "folder:/d"]
    configs: [file, variable, content, outside]
    secrets: [file, variable, outside]
networks:
  plain:
  full:
    driver: overlay
    driver_opts: {com.example.mtu: 1400}
    attachable: true
    internal: true
    enable_ipv4: true
    enable_ipv6: false
    labels: [a=b]
    ipam:
      driver: default
      config: [{subnet: 10.5.0.0/16, ip_range: 10.5.1.0/24, gateway: 10.5.0.1, aux_addresses: {router: 10.5.0.2}}]
  outside: {external: true}
  renamed: {name: "shop-${REGION}"}
  former: {external: {name: old-name}}
volumes:
  plain:
  full: {driver: nfs, driver_opts: {share: files, port: 2049}, labels: {a: 1}}
  outside: {external: true, name: media}
  folder: {driver: local, driver_opts: {type: none, o: bind, device: ./data}}
configs:
  file: {file: ./web.conf, labels: [a=b]}
  variable: {environment: REGION}
  content: {content: "region = ${REGION}\n", template_driver: golang}
  outside: {external: true}
secrets:
  file: {file: ~/.ssh/id_shop, name: shop-key}
  variable: {environment: REGION}
  outside: {external: true}
x-top: {a: [1, 2]}
