"""The deploys of the applications in testing/applications that are measured."""
from typing import NamedTuple


class Setup(NamedTuple):
    stack: str
    file: str
    # The service that clients reach, and its port.
    front: str
    port: int
    services: tuple
    # The service that gets `order: start-first`.
    starts_first: str = ""
    # Only swarmd has routes.
    has_route: bool = True
    has_port: bool = True


class Case(NamedTuple):
    text: str
    setup: Setup
    variables: dict


DJANGO_SERVICES = ("nginx", "web", "worker", "db", "redis")
GUNICORN_ON_PORT = Setup("port", "django/gunicorn.yaml", "web", 8000, ("web", "db"), has_route=False)
GUNICORN_ON_ROUTE = GUNICORN_ON_PORT._replace(stack="route", has_route=True, has_port=False)
DJANGO = Setup("notes", "django/compose.yaml", "nginx", 80, DJANGO_SERVICES)
DJANGO_STARTS_FIRST = DJANGO._replace(stack="uploads", starts_first="web")
WORDPRESS = Setup("blog", "wordpress/compose.yaml", "nginx", 80, ("nginx", "wordpress", "db"))
WORDPRESS_STARTS_FIRST = WORDPRESS._replace(stack="fpm", starts_first="wordpress")
NODE = Setup("node", "node/compose.yaml", "web", 3000, ("web",), has_route=False)
SQLITE = Setup("guestbook", "sqlite/compose.yaml", "web", 8000, ("web",))

# Without its migration, Django starts and responds with status 500, which is harder to detect than an exit.
PASSWORD = {"DB_PASSWORD": "wrong", "MIGRATE": "no"}
HOSTS = {"ALLOWED_HOSTS": "other.test"}

# Neighbors with the same setup share a stack. Good versions come last, so that no case starts within another's watch.
CASES = {
    "port-password": Case("Django on a published port: wrong database password", GUNICORN_ON_PORT, PASSWORD),
    "port-hosts": Case("Django on a published port: wrong `ALLOWED_HOSTS`", GUNICORN_ON_PORT, HOSTS),
    "port-good": Case("Django on a published port: good", GUNICORN_ON_PORT, {}),
    "route-password": Case("Django on a route: wrong database password", GUNICORN_ON_ROUTE, PASSWORD),
    "route-hosts": Case("Django on a route: wrong `ALLOWED_HOSTS`", GUNICORN_ON_ROUTE, HOSTS),
    "nginx-password": Case("Django behind nginx, `start-first`: wrong database password", DJANGO_STARTS_FIRST, PASSWORD),
    "nginx-hosts": Case("Django behind nginx, `start-first`: wrong `ALLOWED_HOSTS`", DJANGO_STARTS_FIRST, HOSTS),
    "nginx-good": Case("Django behind nginx, `start-first`: good, with a migration", DJANGO_STARTS_FIRST, {"TAG": "2"}),
    "stop-first-password": Case("Django behind nginx, with volumes: wrong database password", DJANGO, PASSWORD),
    "stop-first-hosts": Case("Django behind nginx, with volumes: wrong `ALLOWED_HOSTS`", DJANGO, HOSTS),
    "wordpress-password": Case("WordPress: wrong database password", WORDPRESS, PASSWORD),
    "fpm-password": Case("WordPress, `start-first`: wrong database password", WORDPRESS_STARTS_FIRST, PASSWORD),
    "fpm-good": Case("WordPress, `start-first`: good", WORDPRESS_STARTS_FIRST, {}),
    "sqlite-path": Case("SQLite: wrong path of the database", SQLITE, {"DATABASE": "/date/guestbook.db"}),
    "node-good": Case("Node.js on `$HOSTNAME`: good", NODE, {}),
}

SERIES = "series"
SERIES_SETUP = DJANGO_STARTS_FIRST._replace(stack="series")
