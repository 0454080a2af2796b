# A shop: the web service queues orders, and a worker pays them.
x-app: &app
  image: ${SHOP_IMAGE:-shop}
  build: .
  working_dir: /app
  volumes:
    - ./app:/app:ro
  environment:
    DATABASE_URL: postgresql://postgres:secret@db/postgres?connect_timeout=3&tcp_user_timeout=3000&keepalives_idle=3
    REDIS_URL: redis://queue?socket_timeout=3

services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      POSTGRES_PASSWORD: secret
    volumes:
      - data:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "localhost"]
      interval: 1s
      retries: 30

  queue:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --appendonly yes --protected-mode no

  migrate:
    image: ${POSTGRES_IMAGE:-postgres:15}
    command: psql postgresql://postgres:secret@db -v ON_ERROR_STOP=1 -f /schema.sql
    volumes:
      - ./app/schema.sql:/schema.sql:ro
    depends_on:
      db: { condition: service_healthy }

  web:
    <<: *app
    command: gunicorn --bind 0.0.0.0:8000 web:app
    ports: ["8000:8000"]
    depends_on: &after-migration
      migrate: { condition: service_completed_successfully }
      queue: { condition: service_started }

  worker:
    <<: *app
    command: python3 worker.py
    depends_on: *after-migration

  tests:
    <<: *app
    command: python3 -m pytest -q -p no:cacheprovider test_shop.py
    profiles: [test]
    depends_on: [web, worker]

volumes:
  data:
