# A service that is scaled by its load (docs/services/scaling.md); testing/bench/scaling deploys it. Its tasks are processes (image host), so
# PYTHON and EXAMPLES are paths of the machine. ROUNDS sets how much work a request is.
version: "3.8"

services:
  web:
    image: host
    command: ["${PYTHON}", "-S", "${EXAMPLES}/busy.py", "${ROUNDS:-5000}"]
    ports:
      - "8080:8080"
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8080"]
      interval: 10s
    deploy:
      labels:
        swarmd.scale.cpu: "70"
        swarmd.scale.min: "2"
        swarmd.scale.max: "10"
      resources:
        limits:
          cpus: "0.04"
