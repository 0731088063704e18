import sqlite3
from contextlib import closing
from os import environ

from flask import Flask, render_template_string, request

PAGE = "<h1>Guestbook</h1><ul>{% for (text,) in entries %}<li>{{ text }}</li>{% endfor %}</ul>"

app = Flask(__name__)


def query(statement, *values):
    with closing(sqlite3.connect(environ["DATABASE"], isolation_level=None)) as database:
        database.execute("CREATE TABLE IF NOT EXISTS entries (text TEXT)")
        return database.execute(statement, values).fetchall()


@app.get("/")
def index():
    return render_template_string(PAGE, entries=query("SELECT text FROM entries")), {"X-Release": environ["RELEASE"]}


@app.post("/entries")
def add_entry():
    query("INSERT INTO entries VALUES (?)", request.form["text"])
    return "added", 201
