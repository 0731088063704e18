x-environment: &environment
  SECRET_KEY: example
  POSTGRES_HOST: db
  POSTGRES_DB: notes
  POSTGRES_USER: notes

services:
  nginx:
    image: shop.test/nginx:1
    restart: unless-stopped
    ports:
      - "${HTTP_PORT:-8080}:80"
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - static:/srv/static:ro
      - media:/srv/media:ro
    depends_on:
      - web

  web:
    image: shop.test/django-app:${TAG:-1}
    restart: unless-stopped
    command: gunicorn notes.wsgi --bind 0.0.0.0:8000 --threads 8 --access-logfile -
    expose:
      - "8000"
    environment:
      <<: *environment
      POSTGRES_PASSWORD: ${DB_PASSWORD:-example}
      CELERY_BROKER_URL: redis://redis:6379/0
      ALLOWED_HOSTS: ${ALLOWED_HOSTS:-localhost}
      MIGRATE: ${MIGRATE:-yes}
      RELEASE: ${RELEASE:-1}
    volumes:
      - static:/srv/static
      - media:/srv/media
    depends_on:
      - db
      - redis

  worker:
    image: shop.test/django-app:${TAG:-1}
    restart: unless-stopped
    command: celery --app ${CELERY_APP:-notes.tasks} worker --concurrency 1 --loglevel info
    environment:
      <<: *environment
      POSTGRES_PASSWORD: example
      CELERY_BROKER_URL: redis://${BROKER_HOST:-redis}:6379/0
    depends_on:
      - db
      - redis

  db:
    image: shop.test/postgres:15
    restart: unless-stopped
    environment:
      POSTGRES_DB: notes
      POSTGRES_USER: notes
      POSTGRES_PASSWORD: example
    volumes:
      - db:/var/lib/postgresql/data

  redis:
    image: shop.test/redis:7
    restart: unless-stopped

volumes:
  static:
  media:
  db:
