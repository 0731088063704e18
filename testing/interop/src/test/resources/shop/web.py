"""The page: says who asked, and what the services behind it know."""
import socket
import urllib.request

import service


def ask(url):
    try:
        with urllib.request.urlopen(url, timeout=service.PATIENCE_SECONDS) as answer:
            return answer.read().decode().strip()
    except OSError as failure:
        raise OSError(f"{url}: {failure}") from failure


def page(path, caller):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as datagrams:
        datagrams.sendto(b"visit", ("visits", 9000))
    return "\n".join([
        f"shop {service.RELEASE}",
        f"you: {caller}",
        f"page: {service.NAME}",
        "goods: " + ask("http://catalog:8080/"),
        "visits: " + ask("http://visits:8080/"),
    ])


service.serve(page)
