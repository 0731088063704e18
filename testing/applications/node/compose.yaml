services:
  web:
    image: shop.test/node-app:1
    restart: unless-stopped
    ports:
      - "${HTTP_PORT:-8080}:3000"
    environment:
      NODE_ENV: production
      RELEASE: ${RELEASE:-1}
