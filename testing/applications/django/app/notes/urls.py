import shutil
from pathlib import Path

from django.conf import settings
from django.http import HttpResponse
from django.shortcuts import render
from django.urls import path
from django.views.decorators.http import require_http_methods, require_POST

from notes.models import Note
from notes.tasks import add_note


def index(request):
    return render(request, "index.html", {"notes": Note.objects.all()})


@require_POST
def queue_note(request):
    add_note.delay(request.POST["text"])
    return HttpResponse("queued", status=202)


def visits(request):
    request.session["visits"] = request.session.get("visits", 0) + 1
    return HttpResponse(f"visit {request.session['visits']}")


@require_http_methods(["PUT"])
def upload(request, name):
    target = Path(settings.MEDIA_ROOT, name)
    with target.open("wb") as file:
        shutil.copyfileobj(request, file)
    return HttpResponse(f"stored {target.stat().st_size} bytes")


def broken(request):
    raise NotImplementedError("this page fails in every version")


urlpatterns = [
    path("", index),
    path("notes", queue_note),
    path("visits", visits),
    path("uploads/<slug:name>", upload),
    path("broken", broken),
]
