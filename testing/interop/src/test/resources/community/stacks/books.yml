# What a user serves by Docker Flow Proxy.
version: "3"
services:
  main:
    image: influxdb:1.8
    networks: [proxy]
    deploy:
      replicas: 2
      labels: [com.df.notify=true, com.df.distribute=true, com.df.servicePath=/books, com.df.port=8086]

networks:
  proxy: {external: true}
