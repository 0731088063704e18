from celery import Celery
from django.apps import apps

# Celery reads CELERY_BROKER_URL from the environment.
app = Celery("notes")


@app.task
def add_note(text):
    apps.get_model("notes", "Note").objects.create(text=text)
