"""Runs the steps of `src/benchmarks/run jobs` with the Python client. JobDriver.java describes them."""

import base64
import os
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).parents[2] / "clients"))

from minikafka import Job, Queue

BULK_JOBS = 1000
INTERVAL_S = 0.005


class Worker:
    """Works in the background until each of the jobs has run."""

    def __init__(self, steps: "Steps", jobs: int, concurrency: int, run: Callable[[Any], object]) -> None:
        self._queue = steps.queue
        self._jobs = jobs
        self._run = run
        self._seen: list[int] = []
        self._done = threading.Event()
        options = {"concurrency": concurrency, "stop": self._done}
        self._thread = threading.Thread(target=self._queue.work, args=(steps.name, self._handle), kwargs=options)
        self._thread.start()

    def _handle(self, job: Job) -> None:
        data = job.json()
        self._run(data)
        self._seen.append(data["n"])
        if len(self._seen) >= self._jobs:
            self._done.set()

    def finish(self) -> float:
        """Returns the time at which the last job had run."""
        self._done.wait()
        ended = time.perf_counter()
        self._thread.join()
        if sorted(self._seen) != list(range(self._jobs)):
            raise RuntimeError("a job ran twice")
        return ended


class Steps:
    def open(self, name: str, size: int) -> list[float]:
        login = {key: os.getenv(f"BENCH_{key.upper()}") for key in ("user", "password", "ca_file")}
        self.name = name
        self.queue = Queue(sys.argv[1], name, **(login if login["user"] else {}))
        self.text = base64.b64encode(os.urandom(size)).decode()[: size - len('{"n":10000,"text":""}')]
        return []

    def send(self, jobs: int, in_flight: int) -> list[float]:
        def send_share(first: int) -> None:
            for n in range(first, jobs, in_flight):
                self.queue.send({"n": n, "text": self.text})

        began = time.perf_counter()
        with ThreadPoolExecutor(in_flight) as threads:
            list(threads.map(send_share, range(in_flight)))
        return [time.perf_counter() - began]

    def bulk(self, jobs: int) -> list[float]:
        began = time.perf_counter()
        for first in range(0, jobs, BULK_JOBS):
            numbers = range(first, min(jobs, first + BULK_JOBS))
            for sent in [self.queue.submit({"n": n, "text": self.text}) for n in numbers]:
                sent.result()
        return [time.perf_counter() - began]

    def drain(self, jobs: int, concurrency: int, max_handler_ms: int) -> list[float]:
        def handle(data: Any) -> None:
            if ms := data["n"] % (max_handler_ms + 1):
                time.sleep(ms / 1000)

        began = time.perf_counter()
        return [Worker(self, jobs, concurrency, handle).finish() - began]

    def latency(self, jobs: int, concurrency: int) -> list[float]:
        ms: list[float] = []
        worker = Worker(self, jobs, concurrency, lambda data: ms.append(1000 * (time.perf_counter() - data["due"])))
        began = time.perf_counter()
        for n in range(jobs):
            due = began + n * INTERVAL_S
            time.sleep(max(0, due - time.perf_counter()))
            self.queue.submit({"n": n, "due": due, "text": self.text})
        worker.finish()
        ms.sort()
        return [ms[jobs // 2], ms[jobs * 99 // 100]]

    def close(self) -> list[float]:
        return []


steps = Steps()
for line in sys.stdin:
    step, *words = line.split()
    print(*getattr(steps, step)(*(int(word) if word.isdigit() else word for word in words)), flush=True)
