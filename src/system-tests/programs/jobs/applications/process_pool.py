"""A worker whose handler computes in a pool of forked processes."""

import multiprocessing
import os
import time

from minikafka import Queue


def handle(job):
    with multiprocessing.get_context("fork").Pool(2) as pool:
        print("started", job.text(), flush=True)
        pool.map(time.sleep, 2 * [600 if job.text() == "hangs" else 0])


queue = Queue(os.environ["URL"], os.environ["TOPIC"])
for value in 5 * ["quick"] + ["hangs"]:
    queue.send(value)
queue.work(handle, grace=1)
