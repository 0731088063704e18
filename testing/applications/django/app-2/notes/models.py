from django.db import models


class Note(models.Model):
    text = models.TextField()
    # May be null, so that the previous version can still add notes.
    author = models.TextField(null=True)
