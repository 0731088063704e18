services: {metrics: {image: "metrics:${LEVEL}", volumes: ["./m:/m"]}}
