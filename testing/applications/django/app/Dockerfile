FROM shop.test/python:3
ENV DJANGO_SETTINGS_MODULE=notes.settings PYTHONPATH=/app
WORKDIR /app
COPY . .
ENTRYPOINT ["./start"]
