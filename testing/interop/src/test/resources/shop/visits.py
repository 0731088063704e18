"""Counts datagrams, answers each with the address it came from, and tells the count by HTTP."""
import socket
import threading

import service

count = 0


def listen():
    global count
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as datagrams:
        datagrams.bind(("::", 9000))
        while True:
            _, caller = datagrams.recvfrom(1500)
            count += 1
            datagrams.sendto(service.plain(caller[0]).encode(), caller)


threading.Thread(target=listen, daemon=True).start()
service.serve(lambda path, caller: str(count))
