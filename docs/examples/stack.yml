# The stack that bin/quickstart deploys: a page on every machine's port 8080 that asks a counter by its name. Its tasks are
# processes (image host): JAVA and CLASSES are where quickstart found Java and put the compiled example. Its bad deploy sets MAIN.
version: "3.8"

services:
  page:
    image: host
    command: ["${JAVA}", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx32m", "-cp", "${CLASSES}", "${MAIN:-Page}"]
    environment:
      TASK: "{{.Task.Name}}"
      COUNTER: counter:7000
    ports:
      - "8080:8080"
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8080"]
      interval: 1s
      # Java needs more than three checks to start on a busy machine.
      start_period: 2m
    deploy:
      replicas: ${REPLICAS:-2}
      placement:
        constraints: [node.role == worker]

  counter:
    image: host
    command: ["${JAVA}", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx32m", "-cp", "${CLASSES}", "Counter"]
    deploy:
      placement:
        constraints: [node.role == worker]
