from os import environ

SECRET_KEY = environ["SECRET_KEY"]
ALLOWED_HOSTS = environ.get("ALLOWED_HOSTS", "").split(",")
ROOT_URLCONF = "notes.urls"
INSTALLED_APPS = ["django.contrib.sessions", "django.contrib.staticfiles", "notes"]
MIDDLEWARE = [
    "notes.middleware.release_header",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.common.CommonMiddleware",
]
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}]
DATABASES = {"default": {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": environ["POSTGRES_HOST"],
    "NAME": environ["POSTGRES_DB"],
    "USER": environ["POSTGRES_USER"],
    "PASSWORD": environ["POSTGRES_PASSWORD"],
    "CONN_MAX_AGE": 60,
}}
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
TIME_ZONE = "UTC"

STATIC_URL = "/static/"
STATIC_ROOT = "/srv/static"
# File names contain a hash, so each version needs its own files in the shared volume.
STATICFILES_STORAGE = "django.contrib.staticfiles.storage.ManifestStaticFilesStorage"
MEDIA_ROOT = "/srv/media"

LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["console"]},
    # By default, each error also renders a report for mail, which takes more CPU time than the page.
    "loggers": {"django": {"handlers": []}},
}
