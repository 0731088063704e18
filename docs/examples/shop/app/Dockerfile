FROM shop.test/python:3
WORKDIR /app
COPY . .
EXPOSE 8000
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "--threads", "4", "--keep-alive", "75", "shop:app"]
