"""The Python side of the table in ClientCases.java. Its arguments are a case, a URL and a topic."""

import asyncio
import atexit
import contextvars
import gc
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
import weakref
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from functools import partial
from multiprocessing.pool import ThreadPool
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


def print_delayed(expected):
    """The count follows a send after a moment."""
    deadline = time.monotonic() + 30
    while queue.counts().delayed != expected and time.monotonic() < deadline:
        time.sleep(0.02)
    print("delayed:", queue.counts().delayed)


def print_sent(sent):
    _, offset = sent
    print(offset, sent.id, "duplicate" if sent.duplicate else "first")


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
    # Only the interpreter's last steps flush this file.
    globals()["unclosed"] = open(os.dup(1), "w", buffering=4096)  # noqa: SIM115
    print("the exit is orderly", file=globals()["unclosed"])


def read_failure():
    queue.send("job")
    attempt(Queue(url, "missing", on_error=lambda *_: None).submit("job").result)


def odd_delays():
    attempt(*(partial(queue.send, "job", at=at) for at in [math.nan, "1200", timedelta(days=30)]))
    print_delayed(1)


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


def lazy_map():
    work(["job"], lambda _: map(print, [1]))


def results_of_pools():
    with ThreadPool(2) as pool:
        results = {
            "apply": lambda: pool.apply_async(fail_later),
            "imap": lambda: pool.imap(lambda _: fail_later(), [1, 2]),
            "fine": lambda: [pool.map_async(abs, [1]), pool.imap_unordered(abs, [1])],
            "an iterator that is not work": lambda: iter([1]),
        }
        work(results, lambda job: results[job.text()]())


async def in_task_group(error):
    async def fail():
        raise error

    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(fail())


def wrapped_errors():
    def handle(job):
        if job.text() == "cause":
            raise OSError("outer") from OSError("inner")
        return in_task_group(OSError("inner"))

    work(["cause", "group"], handle)


def verdicts_from_elsewhere():
    verdicts = {"reject": minikafka.Reject("no"), "snooze": minikafka.Snooze("1m")}
    work(verdicts, lambda job: in_task_group(verdicts[job.text()]))


def odd_exceptions():
    async def handle(job):
        raise SystemExit if job.text() == "a" else asyncio.CancelledError

    work(["a", "b"], handle)


def variables_of_failed_jobs():
    gc.disable()
    quiet = Queue(url, topic, on_error=lambda *_: None)
    variables = weakref.WeakSet()

    def handle(_):
        stop.set()
        variables.add(large := threading.Event())
        raise OSError(large.is_set())

    async def handle_as_coroutine(job):
        await asyncio.sleep(0.05)  # The worker then waits for it, as for any real handler.
        handle(job)

    for handler in handle, handle_as_coroutine:
        quiet.send("job")
        stop.clear()
        quiet.work(handler, stop=stop)
        deadline = time.monotonic() + 10
        while variables and time.monotonic() < deadline:
            time.sleep(0.02)
        print("freed:", not variables)


def thread_worker():
    def handle(job):
        if job.text() == "hangs":
            os.kill(os.getpid(), signal.SIGTERM)
            forever()

    def run():
        work(["quick", "hangs"], handle, grace=0.1)
        print("work has returned")

    threading.Thread(target=run).start()
    forever()


def pool_in_thread_worker():
    """The pool's SIGTERM must end only its child, and one after `work` must end this process."""
    worker = threading.Thread(target=process_pool)
    worker.start()
    worker.join()
    assert stop.is_set()
    os.kill(os.getpid(), signal.SIGTERM)
    forever()


def renewal_while_stopping():
    work(["long"], lambda _: stop.set() or time.sleep(7), grace=60)
    print("errors:", len(errors))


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
        print("cancelled:", worker.cancelled(), "retrying:", (await mails.counts()).retrying)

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


def stop_during_outage():
    work(["job"], lambda _: stop.set(), grace=0.5)
    print("has stopped:", errors[-1][0])


def job_during_stop():
    queue.send("job")
    threading.Timer(0.5, stop.set).start()
    queue.work(topic, print, stop=stop)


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
    job = Job.of({"to": "ada"}, id="i", key="k", headers={"a": "1"}, attempt=3)
    print(job.json()["to"], job.id, job.key, job.headers["a"], job.attempt, Job.of(b"\xff").bytes()[0])


def default_group_and_counts():
    for value in "abc":
        queue.send(value)

    def handle(_):
        print("counts:", *queue.counts()[:5])
        stop.set()

    queue.work(handle, stop=stop)
    attempt(lambda: queue.counts(topic), lambda: queue.counts("missing"))


def stopped_queue():
    print(queue.counts().stopped["code"])


def double_click():
    for future in [queue.submit("pay", id=id, key="ada") for id in ["pay-17", "pay-17", "pay-18"]]:
        print_sent(future.result())


def id_of_a_job():
    def handle(job):
        print(f"{job.text()}:", job.id or job.key)
        if job.text() == "later":
            stop.set()

    queue.send("now", id="pay-17")
    queue.send("later", id="trial-17", at="now")
    queue.work(handle, stop=stop)


def lost_response_with_id():
    print_sent(queue.send("pay", id="pay-17"))


def lost_response_with_delay():
    sent = queue.send("remind", at="+1d")
    print("in the schedule:", "yes" if sent.topic == f"{topic}.later" else "no")
    print_delayed(1)
    queue.cancel(sent.id)
    print_delayed(0)


def replace_and_cancel():
    for id in "ab":
        queue.send("old", id=id, at="+1d")
    print_delayed(2)
    queue.cancel("a")
    queue.send("new", id="b", at="now")
    queue.work(lambda job: print("got", job.text()) or stop.set(), stop=stop)
    print_delayed(0)


def at_once(*calls):
    """Starts the calls of one AsyncQueue in their order, and returns their tasks when all have ended."""

    async def main():
        mails = minikafka.AsyncQueue(url, topic, on_error=lambda *_: None)
        tasks = [asyncio.create_task(call(mails)) for call in calls]
        await asyncio.wait(tasks)
        return tasks

    return asyncio.run(main())


def retry_before_cancel():
    at_once(
        lambda mails: mails.send("remind", id="a", at="+1d"),
        lambda mails: mails.send("remind", id="a", at="+2d"),
        lambda mails: mails.repeat("a", "digest", cron="@yearly"),
        lambda mails: mails.cancel("a"),
    )
    print_delayed(0)


def mixed_sends():
    for future in [queue.submit("job", at=None if i % 3 else "+1d") for i in range(300)]:
        future.result()
    print("waiting:", queue.counts().waiting)
    print_delayed(100)


def recurring_job():
    for zone in [None, "Europe/Berlin"]:
        queue.repeat("digest", {"to": "ada"}, cron="0 6 29 2 *", zone=zone)
    print_delayed(1)
    queue.cancel("digest")
    print_delayed(0)


def bad_ids_and_options():
    attempt(
        *(partial(queue.send, "job", id=id) for id in ["", "é" * 129, "\ud800", 17]),
        lambda: queue.cancel(17),
        lambda: queue.send("job", cron="@daily"),
        lambda: queue.repeat("a", "job", zone="UTC"),
        lambda: queue.repeat("a", "job", cron="@daily", tz="UTC"),
        lambda: queue.repeat("a", "job", cron=6),
        lambda: queue.send("job", id="é" * 128, at="+1d"),
    )


def refused_among_others():
    good = {"cron": "0 6 29 2 *"}
    options = [good, {"cron": "61 * * * *"}, good, good | {"zone": "Mars"}, good]
    calls = [partial(minikafka.AsyncQueue.repeat, id=str(i), value="job", **each) for i, each in enumerate(options)]
    attempt(*(task.result for task in at_once(*calls)))
    print_delayed(3)


def refused_kind():
    futures = [queue.submit("job", at=None if i else "+1d") for i in range(601)]
    print("stored:", sum(future.exception() is None for future in futures))


def own_schedule():
    def handle(job):
        print(f"got {job.key}: {job.text()}")
        if job.key == "b":
            stop.set()

    later = Queue(url, f"{topic}.later")
    later.repeat("a", "old", cron="0 6 29 2 *")
    later.submit("other", key="c", at="+1d")
    later.submit("old", key="a", at="+1d")
    later.submit("new", key="a")
    later.cancel("c")
    later.send("by its ID", id="b", at="now")
    queue.work(handle, stop=stop)


sys.stdout.reconfigure(line_buffering=True)
globals()[re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), name)]()
