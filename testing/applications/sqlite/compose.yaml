services:
  web:
    image: shop.test/sqlite-app:1
    restart: unless-stopped
    ports:
      - "${HTTP_PORT:-8080}:8000"
    environment:
      DATABASE: ${DATABASE:-/data/guestbook.db}
      RELEASE: ${RELEASE:-1}
    volumes:
      - data:/data

volumes:
  data:
