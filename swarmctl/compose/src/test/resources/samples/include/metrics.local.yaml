services: {metrics: {hostname: local}}
