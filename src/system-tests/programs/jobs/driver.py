"""Lets a test use the Python client. ClientProcess.java describes the arguments, the input and the output."""

import json
import os
import sys
import threading
import time
from datetime import UTC, datetime
from functools import partial

from minikafka import Queue, QueueError, Reject

options = json.loads(sys.argv[1])
output = threading.Lock()
gate = threading.Event()
stop = threading.Event()


def report(event, **fields):
    with output:
        os.write(1, json.dumps({"event": event, **fields}).encode() + b"\n")


def position(job):
    return job and f"{job.partition}:{job.offset}"


def decode(data):
    return bytes.fromhex(data["hex"]) if isinstance(data, dict) and "hex" in data else data


def encode(data):
    return {"hex": data.hex()} if isinstance(data, bytes) else data


queue = Queue(
    options["url"],
    options["topic"],
    user=options.get("user"),
    password=options.get("password", ""),
    token=options.get("token") and (lambda: options["token"]),
    ca_file=options.get("ca"),
    cert_file=options.get("cert"),
    key_file=options.get("key"),
    on_error=lambda error, job: report("error", message=str(error), position=position(job)),
)


def report_result(job, result):
    try:
        report("sent", id=job.get("id"), position=position(result()))
    except QueueError as error:
        report("failed", id=job.get("id"), message=str(error))


def send(job):
    if "cancel" in job:
        report_result(job, partial(queue.cancel, job["cancel"]))
        return
    try:
        future = queue.submit(
            job["value"] * job["repeat"] if "repeat" in job else decode(job.get("value")),
            key=decode(job.get("key")),
            headers={name: decode(value) for name, value in job.get("headers", {}).items()},
            at=datetime.fromtimestamp(job["atMs"] / 1000, UTC) if "atMs" in job else job.get("at"),
        )
    except TypeError as error:
        report("failed", id=job.get("id"), message=str(error))
    else:
        future.add_done_callback(lambda done: report_result(job, done.result))


def handle(job):
    text = job.bytes().decode(errors="replace")
    report(
        "started",
        position=position(job),
        attempt=job.attempt,
        timestamp=round(job.timestamp.timestamp() * 1000),
        key=encode(job.key),
        headers={name: encode(value) for name, value in job.headers.items()},
        text=text[:100],
        hex=job.bytes()[:100].hex(),
        size=len(job.bytes()),
        to=job.json()["to"] if text.startswith("{") else None,
    )
    while text.startswith("hold") and not gate.wait(0.02):
        if job.lost:
            report("lost", position=position(job))
            gate.wait()
    if text.endswith("fail") and job.attempt == 1:
        raise OSError("no route to Zoë")
    if text == "reject":
        raise Reject("no such user")
    time.sleep(options.get("jobMs", 0) / 1000)
    report("finished", position=position(job))


async def handle_as_coroutine(job):
    handle(job)


def follow_input():
    # Unlike sys.stdin, an unbuffered file has no lock that a daemon thread could hold at exit.
    with open(0, "rb", buffering=0) as lines:
        for line in lines:
            (stop if line == b"stop\n" else gate).set()


if "group" in options:
    threading.Thread(target=follow_input, daemon=True).start()
    queue.work(
        options["group"],
        handle_as_coroutine if options.get("async") else handle,
        concurrency=options.get("concurrency", 1),
        stop=stop,
        grace=options.get("graceMs", 8000) / 1000,
    )
    report("stopped")
else:
    for line in sys.stdin:
        for job in json.loads(line):
            send(job)
