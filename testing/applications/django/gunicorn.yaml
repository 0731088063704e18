# The same application without nginx, a worker and shared files: clients reach gunicorn.
services:
  web:
    image: shop.test/django-app:${TAG:-1}
    restart: unless-stopped
    command: gunicorn notes.wsgi --bind 0.0.0.0:8000 --threads 8 --access-logfile -
    ports:
      - "${HTTP_PORT:-8080}:8000"
    environment:
      SECRET_KEY: example
      POSTGRES_HOST: db
      POSTGRES_DB: notes
      POSTGRES_USER: notes
      POSTGRES_PASSWORD: ${DB_PASSWORD:-example}
      ALLOWED_HOSTS: ${ALLOWED_HOSTS:-localhost}
      MIGRATE: ${MIGRATE:-yes}
      RELEASE: ${RELEASE:-1}
    depends_on:
      - db

  db:
    image: shop.test/postgres:15
    restart: unless-stopped
    environment:
      POSTGRES_DB: notes
      POSTGRES_USER: notes
      POSTGRES_PASSWORD: example
    volumes:
      - db:/var/lib/postgresql/data

volumes:
  db:
