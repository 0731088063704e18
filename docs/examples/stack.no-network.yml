# The stack that bin/quickstart deploys where the nodes have no network namespaces. Its tasks only sleep, as servers would compete
# for the machine's ports. The quickstart's bad deploy sets DURATION.
services:
  page:
    image: host
    command: ["sleep", "${DURATION:-infinity}"]
    network_mode: host
    deploy:
      replicas: ${REPLICAS:-2}
      placement:
        constraints: [node.role == worker]
