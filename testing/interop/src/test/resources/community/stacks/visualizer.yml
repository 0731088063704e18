# As the service that its page tells to create.
version: "3"
services:
  viz:
    image: dockersamples/visualizer
    volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
    ports: ["8080:8080"]
    deploy:
      placement: {constraints: [node.role==manager]}
