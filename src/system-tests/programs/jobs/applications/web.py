"""A web application and its gunicorn configuration. Each request sends its path as a job, and a thread works."""

import os
import threading
import time

from minikafka import Queue

queue = Queue(os.environ["URL"], os.environ["TOPIC"])
queue.send("quick")  # The processes inherit a connection.


def handle(job):
    print("started", job.text(), flush=True)
    if job.text() == "hangs":
        time.sleep(600)


def post_worker_init(_):
    threading.Thread(target=lambda: queue.work(handle, grace=1), daemon=True).start()


def application(environ, start_response):
    queue.send(environ["PATH_INFO"].removeprefix("/"), timeout=30)
    start_response("204 No Content", [])
    return []
