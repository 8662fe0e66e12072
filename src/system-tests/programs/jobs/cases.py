"""The Python side of the table in ClientCases.java. Its arguments are a case, a URL and a topic."""

import asyncio
import atexit
import contextvars
import logging
import math
import multiprocessing
import os
import re
import signal
import sys
import threading
import time
import warnings
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from functools import partial
from types import MappingProxyType

import minikafka
from minikafka import Job, Queue

name, url, topic = sys.argv[1:]
errors = []
queue = Queue(url, topic, on_error=lambda error, job: errors.append((error, job)))
stop = threading.Event()
forever = threading.Event().wait


def attempt(*calls):
    """Prints the error of each call, or "ok"."""
    for call in calls:
        try:
            call()
            print("ok")
        except Exception as error:
            print("refused:", error)


def work(values, handler, on=queue, **options):
    """Sends the jobs and a last one, which stops the worker."""
    for value in [*values, "last"]:
        on.send(value)
    on.work(topic, lambda job: stop.set() if job.text() == "last" else handler(job), stop=stop, **options)


def fail_later():
    time.sleep(0.05)
    raise OSError("failed later")


def until_lost(job):
    while not job.lost:
        time.sleep(0.02)


def unknown_options():
    stop.set()
    attempt(
        lambda: queue.send("job", delay=86_400),
        lambda: queue.submit("job", run_at=datetime.now(UTC)),
        lambda: queue.send("job", job_id="17"),
        lambda: queue.send("job", attempts=3),
        lambda: queue.send("job", datetime.now(UTC)),
        lambda: queue.cancel("key", force=True),
        lambda: Queue(url, topic, username="alice"),
        lambda: queue.work(topic, print, concurency=2, stop=stop),
        lambda: Job.of("job", attempts=2),
    )


def values_that_json_cannot_hold():
    for value in [Future(), sys.stdin, {1}, OSError("a"), iter([1]), math.nan, math.inf]:
        attempt(partial(queue.send, value), partial(queue.send, {"a": [{"value": value}]}))


def values_that_json_holds():
    work([{"x": 1}, {1: (1, None)}, {"empty": {}, "map": "own"}], lambda job: print("got", job.text()))


def headers_in_any_map():
    for headers in [MappingProxyType({"a": "1"}), {"a": "2"}]:
        queue.send("job", headers=headers)
    work([], lambda job: print("a =", job.headers["a"]))


def time_without_zone():
    later = Queue(url, f"{topic}.later")
    times = [datetime.now(), "2099-01-01T12:00:00", datetime.now(UTC)]
    attempt(*(partial(later.send, "job", key="k", at=at) for at in times))


def unread_failure():
    logging.basicConfig(format="reported: %(message)s")
    Queue(url, "missing").submit("job")


def submit_at_exit():
    atexit.register(lambda: queue.submit("job").add_done_callback(lambda done: print("offset", done.result().offset)))


def password_in_url():
    passwords = ["Zx9/Qw+k=", "4711/Qw", "4711?Qw", "4711#Qw"]
    attempt(*(partial(Queue, f"http://alice:{password}@127.0.0.1:1", topic) for password in passwords))


def returned_work():
    def generator(_=None):
        yield

    def slow():
        time.sleep(0.3)
        print("the rest has ended")

    pool = ThreadPoolExecutor()
    results = {
        "one": lambda: pool.submit(fail_later),
        "many": lambda: [pool.submit(fail_later), pool.submit(slow)],
        "generator": generator,
        "fine": lambda: print("the next job runs") or [asyncio.sleep(0), "text"],
    }
    work(results, lambda job: results[job.text()]())
    attempt(lambda: queue.work(topic, generator, stop=stop))


def one_loop():
    loops = set()

    async def handle(job):
        loops.add(asyncio.get_running_loop())
        if job.text() == "stops":
            stop.set()

    work(["a", "b"], handle)
    stop.clear()
    queue.send("stops")
    queue.work(topic, handle, stop=stop)
    print("loops:", len(loops))


def async_queue():
    async def main():
        mails = minikafka.AsyncQueue(url, topic)
        loop = asyncio.get_running_loop()
        hangs = asyncio.Event()

        async def handle(job):
            print(job.text(), "runs on the caller's loop:", asyncio.get_running_loop() is loop)
            if job.text() == "hangs":
                hangs.set()
                await asyncio.Event().wait()

        await asyncio.gather(mails.send("quick"), mails.send("hangs"))
        worker = asyncio.create_task(mails.work(handle, grace=0.1))
        await hangs.wait()
        worker.cancel()
        await asyncio.wait([worker])
        print("cancelled:", worker.cancelled(), await mails.counts())

    asyncio.run(main())


def context_of_each_job():
    tenant = contextvars.ContextVar("tenant", default="of the worker")

    def handle(job):
        print("tenant:", tenant.get())
        tenant.set(job.text())

    work(["a", "b", "c"], handle)


def timeout():
    async def hang(_):
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            print("aborted")

    work(["hangs"], hang, timeout=timedelta(seconds=1))
    attempt(*(partial(queue.work, topic, print, timeout=timeout, stop=stop) for timeout in (0, None)))


def ignored_timeout():
    work(["hangs"], lambda _: forever(), timeout="1s")


def hand_back():
    work(["hangs", "stops"], lambda job: forever() if job.text() == "hangs" else stop.set(), concurrency=2, grace=1)
    stop.clear()
    queue.work(topic, lambda job: print("next:", job.text()) or stop.set(), stop=stop)


def process_pool():
    warnings.simplefilter("ignore", DeprecationWarning)

    def handle(_):
        # This was the default before Python 3.14. Leaving the block sends SIGTERM to the busy child.
        with multiprocessing.get_context("fork").Pool(2) as pool:
            pool.apply_async(time.sleep, [90])
            print("sum:", sum(pool.map(abs, [-1, -2])))

    work(["job"], handle)


def unprintable_error():
    class Unprintable(Exception):
        def __str__(self):
            raise ValueError

    async def on_error(*_):
        fail_later()

    def handle(_):
        raise Unprintable

    logging.disable()
    work(["bad"], handle, on=Queue(url, topic, on_error=on_error))


def two_workers():
    for value in "ab":
        queue.send(value)
    started = threading.Barrier(2, lambda: os.kill(os.getpid(), signal.SIGTERM))

    def handle(job):
        started.wait()
        until_lost(job)

    other = threading.Thread(target=lambda: Queue(url, topic).work(topic, handle, grace=0.1))
    other.start()
    queue.work(topic, handle, grace=0.1)
    other.join()
    print("both have stopped")


def daemon_worker():
    queue.send("hangs")
    started = threading.Event()
    run = partial(queue.work, topic, lambda _: started.set() or forever(), grace=0.1)
    threading.Thread(target=run, daemon=True).start()
    started.wait()


def renewal_disabled():
    work(
        25 * ["short"] + ["long"],
        lambda job: time.sleep(0.1) if job.text() == "short" else until_lost(job) or stop.set(),
    )
    for error, job in errors:
        print(f"{job and job.text()}: {error}")


def lowered_lock():
    work(["short", "long"], lambda job: job.text() == "long" and time.sleep(7))
    print("errors:", len(errors))


def snooze():
    attempt(*(partial(minikafka.Snooze, delay) for delay in ["1h30m", "+1d", 0, "25h", "soon", -1]))
    queue.send("job")
    snoozes = [minikafka.Snooze("1.5s")]

    def handle(job):
        print("attempt", job.attempt)
        if snoozes:
            raise snoozes.pop()
        stop.set()

    queue.work(topic, handle, stop=stop)
    print("errors:", len(errors))


def outage():
    queue.send("before")
    with ThreadPoolExecutor() as pool:
        worker = pool.submit(queue.work, topic, lambda job: job.text() == "last" and stop.set(), stop=stop)
        queue.send("during")
        queue.send("last")
        worker.result()


def lasting_denial():
    queue.send("job")
    real_time = time.monotonic
    time.monotonic = lambda: 50 * real_time()
    started = time.monotonic()
    attempt(lambda: queue.work(topic, print))
    print("two minutes have passed:", "yes" if time.monotonic() - started > 120 else "no")


def wrong_path():
    attempt(lambda: queue.send("job"))


def second_queue():
    queue.send("job")
    attempt(lambda: Queue(url, topic, on_error=lambda *_: None).send("job"))


def large_batches():
    def send_all():
        for future in [queue.submit("x" * 2000) for _ in range(1000)]:
            future.result()

    attempt(send_all, send_all)


def slow_response():
    attempt(lambda: queue.send("fast"), lambda: queue.send("slow"))
    print("errors:", len(errors))


def send_timeout():
    attempt(
        lambda: queue.send("lost", timeout="300ms"),
        lambda: asyncio.run(minikafka.AsyncQueue(url, topic, on_error=lambda *_: None).send("lost", timeout=0.3)),
        lambda: queue.send("kept", timeout="1m"),
    )


def idle_poll():
    work([], print)
    print("errors:", len(errors))


def job_of():
    job = Job.of({"to": "ada"}, key="k", headers={"a": "1"}, attempt=3)
    print(job.json()["to"], job.key, job.headers["a"], job.attempt, Job.of(b"\xff").bytes()[0])


def default_group_and_counts():
    for value in "abc":
        queue.send(value)

    def handle(_):
        print("counts:", *(f"{state} {count}" for state, count in queue.counts()._asdict().items()))
        stop.set()

    queue.work(handle, stop=stop)
    attempt(lambda: queue.counts(topic), lambda: queue.counts("missing"))


sys.stdout.reconfigure(line_buffering=True)
globals()[re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), name)]()
