FROM shop.test/python:3
WORKDIR /app
COPY guestbook.py .
EXPOSE 8000
CMD ["gunicorn", "guestbook:app", "--bind", "0.0.0.0:8000", "--threads", "4"]
