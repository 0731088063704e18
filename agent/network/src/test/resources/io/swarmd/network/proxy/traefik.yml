tls:
  stores: {default: {defaultCertificate: {certFile: '@PEM@', keyFile: '@PEM@'}}}
http:
  routers:
    h1: {rule: 'Host(`h1.test`)', service: h1, tls: {}}
    h2c: {rule: 'Host(`h2c.test`)', service: h2c, tls: {}}
    api: {rule: 'Host(`h1.test`) && PathPrefix(`/api`)', service: h1, middlewares: [strip], tls: {}}
  middlewares:
    strip: {stripPrefix: {prefixes: [/api]}}
  services:
    h1: {loadBalancer: {servers: [{url: 'http://127.0.0.1:8001'}]}}
    h2c: {loadBalancer: {servers: [{url: 'h2c://127.0.0.1:8002'}]}}
