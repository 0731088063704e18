# As people write them.
services:

  proxy:
    image: traefik:v3
    restart: unless-stopped
    command:
      - --providers.docker=true
      - --entrypoints.web.address=:80
    ports:
      - "80:80"
      - "127.0.0.1:8080:8080"
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro

  api:
    build:
      context: ./api
      args:
        NODE_ENV: production
    restart: unless-stopped
    depends_on:
      db:
        condition: service_healthy
      migrate:
        condition: service_completed_successfully
      redis:
        condition: service_started
    environment:
      - DATABASE_URL=postgres://${DB_USER:-shop}:${DB_PASSWORD}@db:5432/shop
      - REDIS_URL=redis://redis:6379/0
    labels:
      - "traefik.http.routers.api.rule=Host(`api.example.com`) && PathPrefix(`/v1`)"
    healthcheck:
      test: ["CMD-SHELL", "wget -qO- http://localhost:3000/health || exit 1"]
      interval: 10s
      retries: 5

  migrate:
    build: ./api
    command: npm run migrate
    restart: "no"
    depends_on: [db]

  db:
    image: postgres:17-alpine
    restart: unless-stopped
    shm_size: 128mb
    environment:
      POSTGRES_USER: ${DB_USER:-shop}
      POSTGRES_PASSWORD: ${DB_PASSWORD}
      POSTGRES_INITDB_ARGS: '--data-checksums'
    volumes:
      - db-data:/var/lib/postgresql/data
      - ./initdb:/docker-entrypoint-initdb.d:ro
    healthcheck:
      test: pg_isready -U $${POSTGRES_USER}
      interval: 5s

  redis:
    image: redis:8
    command: redis-server --save 60 1 --loglevel warning

volumes:
  db-data:
