"""A client for minikafka's job queues. It needs Python 3.11 or later and nothing else: install it, or copy this file.

    queue = Queue("http://localhost:8080", "mails")
    queue.send({"to": "ada"}, id="receipt-17")
    queue.work(lambda job: send_mail(job.json()), concurrency=64)

The manual is docs/develop/http.md, and the protocol is docs/reference/jobs-openapi.yaml.
"""

from __future__ import annotations

import asyncio
import atexit
import base64
import builtins
import contextlib
import contextvars
import faulthandler
import http.client
import inspect
import json
import logging
import math
import os
import queue
import random
import re
import signal
import ssl
import sys
import threading
import time
import uuid
import weakref
from collections import deque
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cache, partial
from multiprocessing.pool import ApplyResult, IMapIterator
from typing import Any, ClassVar, Literal, NamedTuple, NotRequired, TypeAlias, TypedDict, Unpack, overload
from urllib.parse import SplitResult, quote, unquote, urlsplit

__all__ = [
    "AsyncQueue",
    "Counts",
    "Duration",
    "Job",
    "JobOptions",
    "Position",
    "Queue",
    "QueueError",
    "QueueOptions",
    "Reject",
    "RepeatOptions",
    "Snooze",
    "WorkOptions",
]

# The broker's limits for one request.
_MAX_JOBS = 500
_MAX_BYTES = 1024 * 1024
_MAX_ID_BYTES = 256
_MAX_ERROR_CHARS = 1024
_MAX_SNOOZE_S = 24 * 3600

# Where the broker stores the ID of a job that is not delayed.
_ID_HEADER = "minikafka.id"

# A URL that has never responded is probably wrong, so it gets little time.
_FIRST_CONTACT_S = 5
# A send outlasts a restart or a failover. A worker retries without a limit.
_SEND_RETRY_S = 120
# Half of the default lock, so that a renewal has time to try another broker.
_SILENCE_S = 15
# A worker that stops lets its poll end, because the jobs of a lost response use an attempt.
_POLL = "2s"
# A longer Retry-After would delay a worker's stop.
_MAX_PAUSE_S = 2

_log = logging.getLogger("minikafka")
_to_json = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode

Duration: TypeAlias = float | timedelta | str
"""Seconds, a timedelta, or text such as "30s" and "1h30m"."""


class _Offset(NamedTuple):
    partition: int
    offset: int


class Position(_Offset):
    """Where a job is stored. It unpacks as `partition, offset`."""

    topic: str | None = None
    """The queue's schedule, if the job waits there."""
    id: str | None = None
    """The job's ID. That of a delayed job can `cancel` it."""
    duplicate: bool = False
    """True if an earlier send, or an earlier try of this one, has stored this ID."""

    def __repr__(self) -> str:
        return f"Position({', '.join(f'{name}={value!r}' for name, value in (self._asdict() | vars(self)).items())})"


class Counts(NamedTuple):
    """A group's unfinished jobs in one topic."""

    waiting: int
    running: int
    retrying: int
    failed: int
    delayed: int = 0
    """The delayed and recurring jobs. Of many thousands, it can be a lower bound."""
    stopped: Mapping[str, str] | None = None
    """The "code", "reason" and "fix" of a limit that keeps new jobs waiting."""


class QueueOptions(TypedDict, total=False):
    user: str | None
    """Logs in with `password`. The URL can hold both instead."""
    password: str
    token: str | Callable[[], str] | None
    """A bearer token, or a function that returns the current one."""
    ca_file: str | os.PathLike[str] | None
    """The certificates to trust."""
    cert_file: str | os.PathLike[str] | None
    """A client certificate."""
    key_file: str | os.PathLike[str] | None
    """The private key of `cert_file`."""
    on_error: Callable[[BaseException, Job | None], object] | None
    """Learns of failed jobs, failed submits, lost locks and retries, in any thread. The default logs them."""


class JobOptions(TypedDict, total=False):
    id: str | None
    """Stores the job once within up to an hour. With `at`, it replaces the delayed job with this ID instead."""
    key: str | bytes | None
    """Jobs with the same key or ID are stored in the order of their calls."""
    headers: Mapping[str, str | bytes | None] | None
    at: datetime | timedelta | str | None
    """The due time: a date with a zone, or a delay such as "+1d". Without a key or ID, the job gets a random ID."""


class RepeatOptions(TypedDict):
    cron: str
    """Five fields, such as "0 6 * * mon-fri", or a name such as "@daily"."""
    zone: NotRequired[str | None]
    """A time zone, such as "Europe/Berlin". The default is UTC."""
    headers: NotRequired[Mapping[str, str | bytes | None] | None]


class WorkOptions(TypedDict, total=False):
    concurrency: int
    """How many jobs run at once. The default is 1."""
    timeout: Duration | None
    """When a job is aborted, and its attempt fails. The default is "30m", and None turns it off."""
    stop: threading.Event | asyncio.Event | None
    """Stops the worker, as SIGTERM and SIGINT do."""
    grace: float
    """How many seconds running jobs can take after a stop. The default of 8 fits into `docker stop`."""


_OPTIONS = {
    "Queue": [*QueueOptions.__annotations__],
    "send": [*JobOptions.__annotations__, "timeout"],
    "submit": [*JobOptions.__annotations__],
    "repeat": [*RepeatOptions.__annotations__, "timeout"],
    "work": [*WorkOptions.__annotations__],
}

# Our names for the options of other queues.
_OUR_NAMES = {
    **dict.fromkeys(("delay", "run_at", "eta", "countdown"), "'at'"),
    **dict.fromkeys(("job_id", "task_id"), "'id'"),
    **dict.fromkeys(("attempts", "max_retries"), "the group's config share.delivery.count.limit"),
    **dict.fromkeys(("cron", "repeat"), "the method 'repeat'"),
    **dict.fromkeys(("tz", "timezone"), "'zone'"),
    "backoff": "the group's config share.retry.backoff.ms",
}


class _BaseQueue:
    """What Queue and AsyncQueue share. They differ only in how they wait."""

    def __init__(self, url: str | Sequence[str], topic: str, **options: Unpack[QueueOptions]) -> None:
        """Connects on first use.

        Args:
            url: The broker's HTTP port, or those of a cluster's brokers.
            topic: The topic's name.
        """
        _check_options("Queue", options)
        self._connection = _Connection([url] if isinstance(url, str) else url, options)
        self._topic = topic
        self._sender = _Sender(self._connection, f"/v1/topics/{_path_segment('topic', topic)}/batch")

    def _counts(self, group: str | None) -> Counts:
        group = self._topic if group is None else group
        path = f"/v1/groups/{_path_segment('group', group)}"
        retries = _Retries(self._connection, _FIRST_CONTACT_S)
        while (reply := self._connection.request(path)).status != 200:
            time.sleep(retries.pause_after(reply))
        if (counts := reply.body["topics"].get(self._topic)) is None:
            raise QueueError(f"Group '{group}' has not worked on topic '{self._topic}'")
        return Counts(**{name: counts[name] for name in Counts._fields if name in counts})

    def _worker(self, group: Any, handler: Any, options: WorkOptions, loop: _Loop | None) -> _Worker:
        _check_options("work", options)
        if callable(group) and handler is None:
            group, handler = None, group
        group = _path_segment("group", self._topic if group is None else group)
        path = f"/v1/groups/{group}/topics/{_path_segment('topic', self._topic)}/work"
        return _Worker(self._connection, path, _Handler(handler, loop), options)


class Queue(_BaseQueue):
    """A topic of jobs. Threads can share it, and it needs no closing."""

    def send(self, value: object, *, timeout: Duration | None = None, **options: Unpack[JobOptions]) -> Position:
        """Stores a job, and returns when it is fsynced.

        A retry after a lost response can store a job twice, unless it has an `id`.

        Args:
            value: A string is sent as text, bytes as they are, and anything else as JSON.
            timeout: Ends the wait and the retries. A request in flight can still store the job.
        """
        return self._sender.send(_encode_send("send", value, options), timeout)

    def submit(self, value: object, **options: Unpack[JobOptions]) -> Future[Position]:
        """Starts a `send`, so that one thread can fill a request. Blocks while 32 MiB of jobs are unsent.

        The future tells whether the job was stored. A failure also goes to `on_error`. If nothing reads it
        from the future, the process's exit status will be 120.
        """
        return self._sender.submit(_encode_send("submit", value, options))

    def repeat(
        self, id: str, value: object, *, timeout: Duration | None = None, **options: Unpack[RepeatOptions]
    ) -> Position:
        """Registers a recurring job, or replaces the one with this ID.

        That neither loses nor adds a run, so every process can do it at each start.
        """
        return self._sender.send(_encode_repetition(id, value, options), timeout)

    def cancel(self, id: str | bytes, *, timeout: Duration | None = None) -> Position:
        """Cancels the delayed or recurring job with this ID or key, if there is one. A due job can still run."""
        return self._sender.send(_encode_cancellation(id), timeout)

    def counts(self, group: str | None = None) -> Counts:
        """Counts the jobs of a group, by default the one with the topic's name. It retries for 5 s."""
        return self._counts(group)

    @overload
    def work(self, handler: Callable[[Job], object], /, **options: Unpack[WorkOptions]) -> None: ...
    @overload
    def work(self, group: str, handler: Callable[[Job], object], **options: Unpack[WorkOptions]) -> None: ...
    def work(self, group: Any = None, handler: Any = None, **options: Unpack[WorkOptions]) -> None:
        """Runs jobs until `stop` is set, or until SIGTERM or SIGINT.

        If no worker runs in the main thread, it sees only SIGTERM, and only if the application does not handle that.

        A job is done when its handler returns, and the futures and awaitables that it returned are done. If the
        handler raises an exception, the job is retried later, unless the exception is a `Reject` or a `Snooze`.
        Locks are renewed in this thread, so a handler must leave long calls that hold the GIL to another process.

        Args:
            group: Each group gets every job, and its workers share them. The default is the topic's name.
            handler: Runs in another thread. The coroutines of all jobs share one event loop.

        Raises:
            QueueError: The broker refuses the worker, as for a wrong password or topic.
        """
        worker = self._worker(group, handler, options, None)
        with _shutdown.intercept_signals(None):
            _shutdown.run(worker)


class AsyncQueue(_BaseQueue):
    """A `Queue` for asyncio. Handlers run on the caller's loop, and requests in threads, so they never block it."""

    async def send(self, value: object, *, timeout: Duration | None = None, **options: Unpack[JobOptions]) -> Position:
        """As `Queue.send`. Concurrent calls share requests, and a cancellation acts as a timeout does."""
        return await self._sender.send_async(_encode_send("send", value, options), timeout)

    async def repeat(
        self, id: str, value: object, *, timeout: Duration | None = None, **options: Unpack[RepeatOptions]
    ) -> Position:
        """As `Queue.repeat`."""
        return await self._sender.send_async(_encode_repetition(id, value, options), timeout)

    async def cancel(self, id: str | bytes, *, timeout: Duration | None = None) -> Position:
        """As `Queue.cancel`."""
        return await self._sender.send_async(_encode_cancellation(id), timeout)

    async def counts(self, group: str | None = None) -> Counts:
        """As `Queue.counts`."""
        return await asyncio.to_thread(self._counts, group)

    @overload
    async def work(self, handler: _AsyncHandler, /, **options: Unpack[WorkOptions]) -> None: ...
    @overload
    async def work(self, group: str, handler: _AsyncHandler, **options: Unpack[WorkOptions]) -> None: ...
    async def work(self, group: Any = None, handler: Any = None, **options: Unpack[WorkOptions]) -> None:
        """As `Queue.work`. A cancellation stops the worker as `stop` does, and waits for it."""
        loop = self._connection.loop = asyncio.get_running_loop()
        worker = self._worker(group, handler, options, loop)
        with _shutdown.intercept_signals(loop):
            stopped = asyncio.wrap_future(_in_new_thread(partial(_shutdown.run, worker)))
            try:
                await asyncio.shield(stopped)
            except asyncio.CancelledError:
                worker.is_cancelled = True
                await stopped
                raise


class Job:
    """One attempt at a job. A key or header is bytes only if it is not UTF-8."""

    def __init__(self, wire: Mapping[str, Any]) -> None:
        self._wire = wire
        self.key = _decode_field(wire, "key")
        self.partition: int = wire["partition"]
        self.offset: int = wire["offset"]
        self.attempt: int = wire["attempt"]
        """1 for the first attempt."""
        self.lost = False
        """Becomes true when the handler should stop: the job has timed out, or this worker no longer holds it.

        A coroutine is also cancelled then.
        """

    @classmethod
    def of(
        cls,
        value: object,
        *,
        id: str | None = None,
        key: str | builtins.bytes | None = None,
        headers: Mapping[str, str | builtins.bytes | None] | None = None,
        attempt: int = 1,
    ) -> Job:
        """Builds a job for a handler's unit test."""
        content = json.loads(_encode_job(_serialize(value), {"id": id, "key": key, "headers": headers}).json)
        if id is not None:
            content.setdefault("headers", []).append({"key": _ID_HEADER, "value": id})
        return cls(content | {"partition": 0, "offset": 0, "attempt": attempt, "timestamp": time.time() * 1000})

    @property
    def id(self) -> str | None:
        """The ID that the job was sent with. That of a delayed or recurring job is its `key` instead."""
        header = self.headers.get(_ID_HEADER)
        return header if isinstance(header, str) else None

    @property
    def timestamp(self) -> datetime:
        """When the job was sent or became due."""
        return datetime.fromtimestamp(self._wire["timestamp"] / 1000, UTC)

    @property
    def headers(self) -> dict[str, str | builtins.bytes | None]:
        return {h.get("key", h.get("keyBase64")): _decode_field(h, "value") for h in self._wire.get("headers", ())}

    def text(self) -> str:
        value = _decode_field(self._wire, "value") or ""
        return value if isinstance(value, str) else value.decode()

    def json(self) -> Any:
        return json.loads(self.text())

    def bytes(self) -> builtins.bytes:
        """Returns the exact value. A null value is empty."""
        value = _decode_field(self._wire, "value") or b""
        return value.encode() if isinstance(value, str) else value


class Reject(Exception):
    """A handler raises this to fail its job without another attempt."""


class Snooze(Exception):
    """A handler raises this to run its job again after a delay of at most 24 hours. That uses no attempt."""

    def __init__(self, delay: Duration) -> None:
        super().__init__(delay)
        self.seconds = _seconds("A snooze", delay)
        if self.seconds > _MAX_SNOOZE_S:
            raise ValueError("A snooze can last at most 24 hours")


class QueueError(Exception):
    """A refusal by the broker, or a failure to reach it."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status
        """The HTTP status, if there was a response."""


_Loop: TypeAlias = asyncio.AbstractEventLoop
_AsyncHandler: TypeAlias = Callable[[Job], Awaitable[object]]

# Sending

_SEND_TIMED_OUT = "The send has timed out; the job may still be stored"


class _Submission(Future[Position]):
    """The result of `submit`, whose failure changes the process's exit status unless something reads it."""

    def set_exception(self, exception: BaseException | None) -> None:
        _shutdown.unread_failures.add(self)
        super().set_exception(exception)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        if (error := super().exception(timeout)) is not None:
            _shutdown.unread_failures.discard(self)
        return error

    def result(self, timeout: float | None = None) -> Position:
        try:
            return super().result(timeout)
        except Exception:
            _shutdown.unread_failures.discard(self)
            raise


@dataclass(slots=True)
class _Send:
    json: bytes
    # The broker stores each kind in another way, so a batch has only one.
    kind: Literal["immediate", "delayed", "recurring"]
    id: str | None
    key: str | bytes | None
    # A submitter may never read the result, and a caller that has gone wants no retries.
    caller: Literal["waits", "submitted", "gone"] = "waits"
    result: Future[Position] = field(init=False)

    @property
    def cost(self) -> int:
        """The memory that the job takes while it waits."""
        return len(self.json) + 1500

    @property
    def names(self) -> set[bytes]:
        """Its ID and its key. A schedule treats them alike."""
        return {name.encode() if isinstance(name, str) else name for name in (self.id, self.key) if name is not None}

    def resolve(self, wire: Mapping[str, Any]) -> None:
        position = Position(wire["partition"], wire["offset"])
        if "topic" in wire:
            position.topic = wire["topic"]
        if id := wire.get("id", self.id):
            position.id, position.duplicate = id, wire.get("duplicate", False)
        self.result.set_result(position)


class _Sender:
    """Sends jobs in batches: those that arrive while a request is in flight share the next one.

    One request is in flight at a time, so a retry cannot reorder jobs. Its thread lives only while
    jobs wait, so a process sends them all before it exits, and then exits by itself.
    """

    _MAX_HELD_BYTES = 32 * 1024 * 1024
    # How long batches stay small after one was too large for the link or a proxy.
    _SMALL_BATCHES_S = 600

    def __init__(self, connection: _Connection, path: str) -> None:
        self._connection = connection
        self._path = path
        self._small_batch_bytes = self._small_batches_until = 0.0
        self.reset()
        _reset_after_fork.add(self)

    def reset(self) -> None:
        self._has_space = threading.Condition()
        self._waiting: deque[_Send] = deque()
        self._held_bytes = 0
        self._thread: threading.Thread | None = None

    def submit(self, job: _Send) -> Future[Position]:
        job.caller = "submitted"
        return self._add(job, self._wait_for_space).result

    def send(self, job: _Send, timeout: Duration | None) -> Position:
        seconds = _timeout_seconds(timeout)
        started = time.monotonic()
        try:
            self._add(job, partial(self._wait_for_space, seconds))
            return job.result.result(seconds and started + seconds - time.monotonic())
        except TimeoutError:
            raise QueueError(_SEND_TIMED_OUT) from None
        finally:
            job.caller = "gone"

    async def send_async(self, job: _Send, timeout: Duration | None) -> Position:
        self._connection.loop = asyncio.get_running_loop()
        try:
            async with asyncio.timeout(_timeout_seconds(timeout)):
                # Waiting for space would save nothing, because each caller holds its job meanwhile.
                return await asyncio.wrap_future(self._add(job, lambda: None).result)
        except TimeoutError:
            raise QueueError(_SEND_TIMED_OUT) from None
        finally:
            job.caller = "gone"

    def _add(self, job: _Send, when_full: Callable[[], None]) -> _Send:
        job.result = _Submission() if job.caller == "submitted" else Future()
        job.result.set_running_or_notify_cancel()
        with self._has_space:
            if self._held_bytes > self._MAX_HELD_BYTES:
                when_full()
            self._held_bytes += job.cost
            self._waiting.append(job)
            if self._thread is not None:
                return job
            thread = self._thread = threading.Thread(target=self._run, name="minikafka-sender", daemon=False)
        # Under gevent the thread runs at once, so the job must already wait.
        self._start(thread)
        return job

    def _wait_for_space(self, timeout: float | None = None) -> None:
        # A future's callback runs in the sender's thread, which must not wait for itself.
        if threading.current_thread() is self._thread:
            return
        if not self._has_space.wait_for(lambda: self._held_bytes <= self._MAX_HELD_BYTES, timeout):
            raise TimeoutError

    def _start(self, thread: threading.Thread) -> None:
        """In `atexit`, Python refuses a new thread or does not wait for it, so the caller does the sending."""
        main = threading.main_thread()
        if main.is_alive() or threading.current_thread() is not main:
            with contextlib.suppress(RuntimeError):
                return thread.start()
        self._run()

    def _run(self) -> None:
        while batch := self._next_batch():
            try:
                self._store(batch)
            except Exception as error:
                # The waiting jobs of this kind would fail in the same way, each batch after its own retries.
                with self._has_space:
                    batch += [job for job in self._waiting if job.kind == batch[0].kind]
                    self._waiting = deque(job for job in self._waiting if job.kind != batch[0].kind)
                self._fail([job for job in batch if not job.result.done()], error)
            with self._has_space:
                self._held_bytes -= sum(job.cost for job in batch)
                self._has_space.notify_all()

    def _next_batch(self) -> list[_Send]:
        """Takes jobs of the first one's kind. They overtake other kinds, unless they have a name in common."""
        with self._has_space:
            if not self._waiting:
                self._thread = None
                return []
            kind = self._waiting[0].kind
            batch: list[_Send] = []
            overtaken: list[_Send] = []
            overtaken_names: set[bytes] = set()
            for _ in range(self._count_fitting(self._waiting)):
                job = self._waiting.popleft()
                if job.kind == kind and not (overtaken and job.names & overtaken_names):
                    batch.append(job)
                else:
                    overtaken.append(job)
                    overtaken_names |= job.names
            self._waiting.extendleft(reversed(overtaken))
            return batch

    def _count_fitting(self, jobs: Iterable[_Send]) -> int:
        """Returns how many of the first jobs fit into one request."""
        max_bytes = self._small_batch_bytes if time.monotonic() < self._small_batches_until else _MAX_BYTES
        count = size = 0
        for job in jobs:
            size += len(job.json) + 1
            if count == _MAX_JOBS or (count and size > max_bytes):
                break
            count += 1
        return count

    def _store(self, jobs: list[_Send]) -> None:
        """Completes each job's future, or raises an error that is not the fault of any one job."""
        retries = _Retries(self._connection, _SEND_RETRY_S)
        while jobs := [job for job in jobs if job.caller != "gone"]:
            if (fitting := self._count_fitting(jobs)) < len(jobs):
                self._store(jobs[:fitting])
                jobs = jobs[fitting:]
                continue
            reply = self._connection.request(self._path, b'{"jobs":[%b]}' % b",".join(job.json for job in jobs))
            # A 503 can have stored the jobs of some partitions.
            for job, result in zip(jobs, reply.body.get("jobs", ()), strict=False):
                if "offset" in result:
                    job.resolve(result)
            jobs = [job for job in jobs if not job.result.done()]
            if not jobs:
                return
            if len(jobs) > 1 and reply.is_too_large:
                self._small_batch_bytes = sum(len(job.json) + 1 for job in jobs) / 2
                self._small_batches_until = time.monotonic() + self._SMALL_BATCHES_S
            elif reply.status != 413 and not (reply.is_own and reply.status in (400, 409)):
                time.sleep(retries.pause_after(reply))
            elif len(jobs) == 1:
                return self._fail(jobs, reply.error())
            else:
                # Nothing was stored. Halving finds the bad jobs.
                self._store(jobs[: len(jobs) // 2])
                jobs = jobs[len(jobs) // 2 :]

    def _fail(self, jobs: list[_Send], error: Exception) -> None:
        if submitted := sum(job.caller == "submitted" for job in jobs):
            self._connection.report(QueueError(f"{submitted} of the submitted jobs may not be stored: {error}"))
        for job in jobs:
            job.result.set_exception(error)


def _serialize(value: object) -> str | bytes:
    if value is None:
        raise TypeError("A job needs a value, not None")
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    return value if isinstance(value, str) else _to_json(value)


def _encode_send(call: str, value: object, options: JobOptions) -> _Send:
    _check_options(call, options)
    if options.get("at") is not None and options.get("key") is None and options.get("id") is None:
        # The random ID lets a retry replace the job that a lost response has stored.
        options["id"] = str(uuid.uuid4())
    return _encode_job(_serialize(value), options)


def _encode_repetition(id: str, value: object, options: RepeatOptions) -> _Send:
    _check_options("repeat", options)
    if id is None or options.get("cron") is None:
        raise TypeError("repeat needs an ID and the option 'cron'")
    return _encode_job(_serialize(value), {"id": id, **options})


def _encode_cancellation(id: str | bytes) -> _Send:
    if not isinstance(id, str | bytes):
        raise TypeError(f"cancel needs the job's ID, not {id!r}")
    # A delayed job's ID is its key. With `at`, an ordinary topic refuses the request instead of storing an empty job.
    return _encode_job(None, {"key": id, "at": "now"})


def _encode_job(value: str | bytes | None, options: Mapping[str, Any]) -> _Send:
    fields = [_encode_field("value", value)]
    if (id := options.get("id")) is not None:
        fields.append(_encode_id(id))
    if (key := options.get("key")) is not None:
        fields.append(_encode_field("key", key))
    if (at := options.get("at")) is not None:
        fields.append(f'"at":{_encode_time(at)}')
    if (cron := options.get("cron")) is not None:
        fields.append(_encode_text("cron", cron))
    if (zone := options.get("zone")) is not None:
        fields.append(_encode_text("zone", zone))
    if headers := options.get("headers"):
        pairs = (f"{{{_encode_field('key', k)},{_encode_field('value', v)}}}" for k, v in headers.items())
        fields.append(f'"headers":[{",".join(pairs)}]')
    encoded = f"{{{','.join(fields)}}}".encode()
    return _Send(encoded, "recurring" if cron is not None else "delayed" if at is not None else "immediate", id, key)


def _encode_id(id: str) -> str:
    encoded = _encode_text("id", id)
    with contextlib.suppress(UnicodeEncodeError):
        if 0 < len(id.encode()) <= _MAX_ID_BYTES:
            return encoded
    raise ValueError(f"id must have 1 to {_MAX_ID_BYTES} bytes of UTF-8")


def _encode_text(name: str, text: str) -> str:
    if not isinstance(text, str):
        raise TypeError(f"{name} must be a string, not {text!r}")
    return _encode_field(name, text)


def _encode_time(at: datetime | timedelta | str) -> str:
    """The broker refuses text that has no zone."""
    if isinstance(at, datetime):
        if at.utcoffset() is None:
            raise ValueError("at needs a time zone, as in datetime.now(UTC)")
        at = at.astimezone(UTC).isoformat(timespec="milliseconds")
    elif isinstance(at, timedelta):
        at = f"+{max(0, at // timedelta(milliseconds=1))}ms"
    elif not isinstance(at, str):
        raise TypeError(f'at must be a datetime, a timedelta or text such as "+1d", not {at!r}')
    return _to_json(at)


def _encode_field(name: str, data: str | bytes | None) -> str:
    if isinstance(data, bytes):
        return f'"{name}Base64":"{base64.b64encode(data).decode()}"'
    if not isinstance(data, str | None):
        raise TypeError(f"A key or header must be a string or bytes, not {data!r}")
    return f'"{name}":{_to_json(data)}'


def _decode_field(wire: Mapping[str, Any], name: str) -> str | bytes | None:
    encoded = wire.get(name + "Base64")
    return base64.b64decode(encoded) if encoded else wire.get(name)


# Working


@dataclass(slots=True, eq=False)
class _Run:
    """A job in a worker."""

    job: Job
    receipt: str
    lock_s: float  # The lock's first duration.
    locked_at: float  # When the lock was taken or last renewed.
    deadline: float  # When it times out.
    is_held: bool = True  # False once the job has an outcome, or its lock is gone.
    renewal: Literal["none", "pending", "refused"] = "none"
    timeout_error: QueueError | None = None  # Set when it has timed out.
    task: asyncio.Task[Any] | None = None

    def abort(self) -> None:
        self.job.lost = True
        if task := self.task:
            with contextlib.suppress(RuntimeError):  # The application has closed its loop.
                task.get_loop().call_soon_threadsafe(task.cancel)


class _Update(NamedTuple):
    action: Literal["accept", "release", "reject", "return", "renew"]
    run: _Run
    error: str | None = None
    delay: float = 0


class _Worker:
    """Runs one call of `work`. Each of its `concurrency` slots goes through these states:

        free -> requested -> running -> finished -> requested again, by the request that settles its job

    One request in flight settles and renews, and never waits. A second one polls for the slots that
    the first could not fill. Both ask only for free slots, so every job starts when it arrives.

    Only the thread of `run` touches this state. Requests and handlers run in `_Threads`.
    """

    # How often locks, timeouts and the stop event are checked.
    _TICK_S = 0.1
    # How long a handler gets to stop after its job was aborted.
    _ABORT_S = 10

    def __init__(self, connection: _Connection, path: str, handler: _Handler, options: WorkOptions) -> None:
        self._connection = connection
        self._path = path
        self._handler = handler
        self._concurrency = options.get("concurrency", 1)
        self._timeout = _timeout_seconds(options.get("timeout", "30m")) or math.inf
        self._stop_event = options.get("stop")
        self._grace = options.get("grace", 8)
        if not isinstance(self._concurrency, int) or self._concurrency < 1:
            raise ValueError("concurrency must be a positive integer")
        if not self._grace >= 0:
            raise ValueError("grace must not be negative")
        self._retries = _Retries(connection, math.inf)
        self._threads = _Threads()

        self._requested = 0
        self._running: set[_Run] = set()  # Includes the handlers whose locks are gone.
        self._renewals: list[_Update] = []
        self._finished: list[_Update] = []
        # These go last and alone, so that their refusal cannot lose a finished job.
        self._handed_back: list[_Update] = []
        self._max_updates = _MAX_JOBS
        self._in_flight: set[Literal["settle", "poll"]] = set()

        self._state: Literal["working", "stopping", "overdue"] = "working"
        self._lock_s = self._hand_back_at = math.inf
        self._tick_at = 0.0
        self._refusal: QueueError | None = None
        self.is_cancelled = False  # Any thread can set this.

    def run(self, is_shutting_down: Callable[[], bool]) -> None:
        callbacks: list[Callable[[], None]] = []
        with contextlib.closing(self._threads):
            while True:
                if is_shutting_down() or self.is_cancelled or (self._stop_event and self._stop_event.is_set()):
                    self._stop()
                for callback in callbacks:
                    callback()
                self._check_time()
                self._step()
                if self._state != "working" and not (self._in_flight or any(run.is_held for run in self._running)):
                    break
                callbacks = self._threads.wait(self._TICK_S)
        if self._refusal:
            raise self._refusal

    def _stop(self) -> None:
        """Takes no more jobs, and hands back those that still run after the grace period."""
        if self._state == "working":
            self._state = "stopping"
            self._hand_back_at = time.monotonic() + self._grace

    def _check_time(self) -> None:
        now = time.monotonic()
        if self._state == "stopping" and now >= self._hand_back_at:
            self._hand_back()
        if now >= self._tick_at:
            self._tick_at = now + self._TICK_S
            for run in list(self._running):
                if now >= run.deadline:
                    self._time_out(run, now)
                if run.is_held:
                    self._keep_lock(run, now)

    def _hand_back(self) -> None:
        """The snooze lets the handler stop, and keeps a job that hangs from coming first after each restart."""
        self._state = "overdue"
        for run in self._running:
            if run.is_held:
                self._handed_back.append(_Update("return", run, delay=self._ABORT_S))
                run.is_held = False
                run.abort()

    def _keep_lock(self, run: _Run, now: float) -> None:
        """Renews a lock after a third of its duration."""
        age = now - run.locked_at
        if run.renewal == "none" and age >= min(run.lock_s, self._lock_s) / 3:
            run.renewal = "pending"
            self._renewals.append(_Update("renew", run))
        elif run.renewal == "refused" and age >= run.lock_s:
            self._lose([_Update("renew", run)])

    def _time_out(self, run: _Run, now: float) -> None:
        """Aborts the job. If its handler ignores that, a retry would overlap it, so the job is rejected."""
        problem = f"The job took longer than the option 'timeout' of {self._timeout:g} s"
        if run.timeout_error:
            error = QueueError(f"{problem}, and its handler did not stop")
            self._connection.report(error, run.job)
            self._finish(_Update("reject", run, _describe(error)))
        else:
            run.deadline = now + self._ABORT_S
            run.timeout_error = QueueError(problem)
            self._abort(run, run.timeout_error)

    def _step(self) -> None:
        if "settle" not in self._in_flight and (updates := self._next_updates()):
            self._request("settle", updates)
        if "poll" not in self._in_flight and self._free_slots():
            self._request("poll", [])

    def _next_updates(self) -> list[_Update]:
        self._renewals = [update for update in self._renewals if update.run.is_held]
        updates = _take(self._renewals, self._max_updates)
        updates += _take(self._finished, self._max_updates - len(updates))
        return updates or _take(self._handed_back, self._max_updates)

    def _free_slots(self) -> int:
        if self._state != "working":
            return 0
        free = self._concurrency - self._requested - len(self._running) - len(self._finished)
        return max(0, min(free, _MAX_JOBS))

    def _request(self, kind: Literal["settle", "poll"], updates: list[_Update]) -> None:
        """Sends the updates, and starts the jobs of the response."""
        slots = self._free_slots()
        self._in_flight.add(kind)
        self._requested += slots

        def end(_: object = None) -> None:
            self._in_flight.remove(kind)
            self._requested -= slots

        def on_reply(reply: _Reply) -> None:
            if reply.status == 200:
                end()
                self._receive(reply.body, updates)
            else:
                self._threads.start(partial(time.sleep, self._recover(reply, updates, slots)), end)

        path = f"{self._path}?max={slots}&wait={_POLL if kind == 'poll' else '0s'}"
        self._threads.start(partial(self._connection.request, path, _encode_updates(updates)), on_reply)

    def _receive(self, body: Mapping[str, Any], updates: list[_Update]) -> None:
        now = time.monotonic()
        self._retries.reset()
        if "lockMs" in body:
            self._lock_s = body["lockMs"] / 1000
        if gone := set(body.get("gone", ())):
            self._lose([update for update in updates if update.run.receipt in gone])
        for update in updates:
            if update.action == "renew":
                update.run.locked_at, update.run.renewal = now, "none"
        for wire in body["jobs"]:
            self._start(_Run(Job(wire), wire["receipt"], self._lock_s, now, now + self._timeout))

    def _recover(self, reply: _Reply, updates: list[_Update], slots: int) -> float:
        """Puts a failed request's updates back for the next one, unless that would fail too. Returns the pause."""
        outcomes = [update for update in updates if update.action != "renew"]
        renewals = [update for update in updates if update.action == "renew"]
        if reply.is_own and reply.status == 409 and renewals:
            # The group allows no renewals. The broker has applied the outcomes.
            for update in renewals:
                update.run.renewal = "refused"
                self._connection.report(reply.error(), update.run.job)
            return 0
        if self._state == "overdue":
            self._lose(outcomes)
            return 0
        if len(updates) > 1 and reply.is_too_large:
            self._max_updates = len(updates) // 2
        try:
            # The broker turns idle polls away when too many wait, which harms no job.
            pause = self._retries.pause_after(reply, quietly=reply.status == 429 and not updates)
        except QueueError as refusal:
            self._refusal = self._refusal or refusal
            self._stop()
            # The broker may have refused only to lock or to renew.
            if slots or renewals:
                self._finished[:0] = outcomes
            else:
                self._lose(outcomes)
            return 0
        self._finished[:0] = outcomes
        self._renewals[:0] = renewals
        return pause

    def _lose(self, unconfirmed: list[_Update]) -> None:
        for action, run, *_ in unconfirmed:
            # A job that has finished meanwhile is reported with its outcome.
            if action != "renew" or run.is_held:
                run.is_held = False
                self._abort(run, QueueError(f"The broker did not confirm '{action}', so the job may run again"))

    def _abort(self, run: _Run, reason: QueueError) -> None:
        run.abort()
        self._connection.report(reason, run.job)

    def _start(self, run: _Run) -> None:
        if self._state == "working":
            self._running.add(run)
            self._handler.start(run, self._threads, partial(self._on_handled, run))
        else:
            self._finish(_Update("return", run))

    def _on_handled(self, run: _Run, error: BaseException | None) -> None:
        if run.timeout_error:
            # A handler that was told to stop may have returned with its work unfinished.
            self._finish(_Update("release", run, _describe(run.timeout_error)))
        elif error is not None and run.is_held:
            self._finish(self._outcome_of(run, error))
        else:
            self._finish(_Update("accept", run))

    def _outcome_of(self, run: _Run, error: BaseException) -> _Update:
        # A TaskGroup wraps the exceptions of its tasks.
        if isinstance(error, BaseExceptionGroup) and error.split((Reject, Snooze))[1] is None:
            return self._outcome_of(run, error.exceptions[0])
        if isinstance(error, Snooze):
            return _Update("return", run, delay=error.seconds)
        self._connection.report(error, run.job)
        if isinstance(error, Reject):
            return _Update("reject", run, _describe(error))
        # A shutdown also ends child processes and connections, which is not the job's fault.
        return _Update("release", run, _describe(error)) if self._state == "working" else _Update("return", run)

    def _finish(self, outcome: _Update) -> None:
        self._running.discard(outcome.run)
        if outcome.run.is_held:
            outcome.run.is_held = False
            self._finished.append(outcome)


def _take(updates: list[_Update], count: int) -> list[_Update]:
    taken = updates[:count]
    del updates[:count]
    return taken


def _encode_updates(updates: list[_Update]) -> bytes:
    body: dict[str, list[object]] = {}
    for action, run, error, delay in updates:
        details = {"delayMs": math.ceil(delay * 1000)} if delay else {"error": error} if error else None
        body.setdefault(action, []).append({"receipt": run.receipt, **details} if details else run.receipt)
    return _to_json(body).encode(errors="replace")


def _describe(error: BaseException) -> str:
    """The reason of an ExceptionGroup or of `raise ... from` is in the exceptions that it wraps."""
    try:
        texts: list[str] = []
        link: BaseException | None = error
        while link is not None and len(texts) < 5:
            texts.append(f"{type(link).__name__}: {link}")
            link = link.exceptions[0] if isinstance(link, BaseExceptionGroup) else link.__cause__
        return ", caused by ".join(texts)[:_MAX_ERROR_CHARS]
    except Exception:
        return "An error that cannot be printed"


_NO_GENERATOR = "A handler must not be or return a generator or a lazy map, because nothing would run it"


class _Handler:
    """Calls the application's handler, and waits for the work that it returns.

    Each job starts from the context of `work`, so none sees what another has stored.
    """

    def __init__(self, function: Callable[[Job], object], loop: _Loop | None) -> None:
        if not callable(function):
            raise TypeError("The handler must be a function")
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(_NO_GENERATOR)
        self._function = function
        self._loop = loop
        self._needs_thread = loop is None and not inspect.iscoroutinefunction(function)
        self._context = contextvars.copy_context()

    def start(self, run: _Run, threads: _Threads, on_end: Callable[[BaseException | None], None]) -> None:
        context = self._context.copy()
        if self._needs_thread:
            threads.start(partial(context.run, self._call, run), on_end)
        else:
            # A callback that captured its future would form a cycle, which keeps a failed handler's variables.
            context.run(self._call_on_loop, run, partial(self._function, run.job)).add_done_callback(
                lambda ended: threads.post(on_end, asyncio.CancelledError() if ended.cancelled() else ended.result())
            )

    def _call(self, run: _Run) -> BaseException | None:
        try:
            result = self._function(run.job)
            if result is not None and _unfinished_work(result):
                return self._call_on_loop(run, lambda: result).result()
        except BaseException as error:
            return error
        return None

    def _call_on_loop(self, run: _Run, call: Callable[[], object]) -> Future[BaseException | None]:
        async def complete() -> BaseException | None:
            run.task = asyncio.current_task()
            if run.job.lost:
                run.abort()
            try:
                await _completion(call())
            except BaseException as error:
                return error
            finally:
                run.task = None  # A cycle through the error would keep the handler's variables in memory.
            return None

        return asyncio.run_coroutine_threadsafe(complete(), self._loop or _shared_loop())


def _unfinished_work(result: object) -> list[Any]:
    """Returns the futures, awaitables and results of pools that a handler has returned, alone or in a collection."""
    if inspect.isgenerator(result) or inspect.isasyncgen(result) or isinstance(result, map):
        raise TypeError(_NO_GENERATOR)
    items = result if isinstance(result, list | tuple | set) else (result,)
    return [item for item in items if isinstance(item, (Future, Awaitable, ApplyResult, IMapIterator))]


async def _completion(result: object) -> None:
    """Raises the first failure only when all of the work has ended, so that a retry cannot overlap the rest."""
    match _unfinished_work(result):
        case [Future() as future]:
            # A cancellation would not stop the thread or process that does this work.
            waiter = asyncio.wrap_future(future)
            while not waiter.done():
                with contextlib.suppress(asyncio.CancelledError):
                    await asyncio.wait([waiter])
            await _completion(waiter.result())
        case [ApplyResult() as pending]:
            await _completion(_in_new_thread(pending.get))
        case [IMapIterator() as results]:
            await _completion(_in_new_thread(partial(_exhaust, results)))
        case [Awaitable() as awaitable]:
            await _completion(await awaitable)
        case [_, *_] as several:
            for outcome in await asyncio.gather(*map(_completion, several), return_exceptions=True):
                if outcome is not None:
                    raise outcome


def _exhaust(results: Iterator[object]) -> None:
    """A pool's iterator continues after a failure, so this raises the first one only at the end."""
    failure = None
    while True:
        try:
            next(results)
        except StopIteration:
            break
        except Exception as error:
            failure = failure or error
    if failure:
        raise failure


_shared_loops: dict[int, _Loop] = {}


def _shared_loop() -> _Loop:
    """Returns this process's loop for coroutines. Objects such as connection pools work on only one loop."""

    def serve() -> None:
        while True:
            with contextlib.suppress(SystemExit, KeyboardInterrupt):  # A task's exception of these types ends a loop.
                loop.run_forever()

    if os.getpid() not in _shared_loops:
        loop = asyncio.new_event_loop()
        if _shared_loops.setdefault(os.getpid(), loop) is loop:
            _in_new_thread(serve)
        else:
            loop.close()
    return _shared_loops[os.getpid()]


def _in_new_thread(task: Callable[[], object]) -> Future[None]:
    """Unlike an executor's thread, this one does not keep the process alive."""
    result: Future[None] = Future()
    result.set_running_or_notify_cancel()

    def run() -> None:
        try:
            task()
            result.set_result(None)
        except BaseException as error:
            result.set_exception(error)

    threading.Thread(target=run, name="minikafka", daemon=True).start()
    return result


class _Threads:
    """Runs each task at once in an idle or new thread, and gives its callback to the owner's thread.

    Unlike a ThreadPoolExecutor's, these threads do not keep the process alive for a job that was handed back.
    """

    def __init__(self) -> None:
        # gevent replaces queue.SimpleQueue, possibly after this module was imported.
        self._tasks: queue.SimpleQueue[tuple[Callable[[], Any], Callable[[Any], None]] | None] = queue.SimpleQueue()
        # Each callback comes with the number of threads that became idle.
        self._callbacks: queue.SimpleQueue[tuple[Callable[[], None], int]] = queue.SimpleQueue()
        self._threads = self._busy = 0

    def start(self, task: Callable[[], Any], callback: Callable[[Any], None]) -> None:
        """The task must not raise an exception."""
        if self._busy == self._threads:
            try:
                threading.Thread(target=self._serve, name="minikafka-worker", daemon=True).start()
            except RuntimeError:
                if threading.main_thread().is_alive():
                    raise
                # Python can refuse new threads at its exit, when the last jobs are handed back.
                return self.post(callback, task())
            self._threads += 1
        self._busy += 1
        self._tasks.put((task, callback))

    def post(self, callback: Callable[[Any], None], result: object) -> None:
        """Hands over the result of a task that ran elsewhere. Any thread can call this."""
        self._callbacks.put((partial(callback, result), 0))

    def wait(self, timeout: float) -> list[Callable[[], None]]:
        """Waits for a task to end, and returns the callbacks of all that have ended."""
        try:
            ended = [self._callbacks.get(timeout=timeout)]
        except queue.Empty:
            return []
        ended += [self._callbacks.get() for _ in range(self._callbacks.qsize())]
        callbacks, idle_threads = zip(*ended, strict=True)
        self._busy -= sum(idle_threads)
        return list(callbacks)

    def close(self) -> None:
        for _ in range(self._threads):
            self._tasks.put(None)

    def _serve(self) -> None:
        for task, callback in iter(self._tasks.get, None):
            self._callbacks.put((partial(callback, task()), 1))


class _ThreadSigterm:
    """Lets workers in other threads than the main one settle their jobs, where SIGTERM would end the process.

    Only the main thread can set a signal's handler, but any thread can let `faulthandler` report it to a pipe.
    """

    def __init__(self) -> None:
        self._pipe: tuple[int, int] | None = None
        self._has_arrived = False
        self._read_at = 0.0

    def watch(self) -> None:
        if self._has_arrived or not self._is_unhandled():
            return
        if not self._pipe:
            self._pipe = os.pipe()
            for end in self._pipe:
                os.set_blocking(end, False)
        # The main thread may have set a handler meanwhile, or have replaced an earlier registration.
        if self.unwatch():
            faulthandler.register(signal.SIGTERM, self._pipe[1], all_threads=False)

    def unwatch(self) -> bool:
        """Restores the default, unless the application has set a handler. Returns whether it did."""
        if not self._pipe or not self._is_unhandled():
            return False
        faulthandler.unregister(signal.SIGTERM)
        return True

    def has_arrived(self, *, at_once: bool = False) -> bool:
        if self._pipe and (at_once or time.monotonic() > self._read_at):
            self._read_at = time.monotonic() + 0.05
            with contextlib.suppress(BlockingIOError):
                os.read(self._pipe[0], 1)
                self._has_arrived = True
        return self._has_arrived

    def close(self) -> None:
        self.unwatch()
        for end in self._pipe or ():
            os.close(end)

    @staticmethod
    def _is_unhandled() -> bool:
        return hasattr(faulthandler, "register") and signal.getsignal(signal.SIGTERM) is signal.SIG_DFL


class _UnreadFailures:
    """Counts the failed submits whose futures nothing has read, without keeping those in memory."""

    def __init__(self) -> None:
        self.count = 0
        self._lock = threading.Lock()
        self._readable: weakref.WeakSet[_Submission] = weakref.WeakSet()

    def add(self, failed: _Submission) -> None:
        with self._lock:
            self._readable.add(failed)
            self.count += 1

    def discard(self, failed: _Submission) -> None:
        with self._lock:
            self.count -= failed in self._readable
            self._readable.discard(failed)


class _FailingStderr:
    """Makes the exit status 120, as Python does when it cannot flush its output at the end.

    The only other way, `os._exit`, would skip the application's exit handlers and lose its unflushed files.
    """

    def __init__(self, stream: Any) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def flush(self) -> None:
        self._stream.flush()
        if sys.is_finalizing():
            raise OSError("Some jobs may not be stored")


class _Shutdown:
    """Stops all of the process's workers at SIGTERM, at SIGINT, and at its exit.

    Only the main thread can handle signals, so they are intercepted while it runs a worker. When all
    workers have stopped, the application's own handler gets the signal. Otherwise `_ThreadSigterm` watches.
    """

    _SIGNALS = (signal.SIGTERM, signal.SIGINT)

    def __init__(self) -> None:
        self._original_handlers: dict[int, Any] = {}
        self._before_fork = threading.local()
        self._reset()

    def _reset(self) -> None:
        self._workers: set[_Worker] = set()
        self._workers_in_main_thread = 0
        self._received: int | None = None
        self._is_exiting = False
        self._lock = threading.Lock()  # Keeps the watch in step with the workers.
        self._sigterm = _ThreadSigterm()
        self.unread_failures = _UnreadFailures()

    def run(self, worker: _Worker) -> None:
        with self._lock:
            self._workers.add(worker)
            self._sigterm.watch()
        try:
            worker.run(lambda: self._received is not None or self._is_exiting or self._sigterm.has_arrived())
        finally:
            with self._lock:
                self._workers.discard(worker)
                must_end = not self._workers and self._sigterm.unwatch() and self._sigterm.has_arrived(at_once=True)
            if must_end:
                with contextlib.suppress(RuntimeError):  # The process is already exiting.
                    _in_new_thread(self._terminate)
            if self._received is not None:
                self._await_workers()

    @staticmethod
    def _terminate() -> None:
        """Other threads, such as a server's, must not keep the process alive. The code after `work` gets a second."""
        time.sleep(1)
        os.kill(os.getpid(), signal.SIGTERM)

    def at_exit(self) -> None:
        """Lets the workers in daemon threads settle their jobs, and keeps a lost job from ending in success."""
        self._is_exiting = True
        self._await_workers()
        # An uncaught exception has already made the exit status 1.
        if (count := self.unread_failures.count) and not hasattr(sys, "last_value"):
            _log.error("minikafka: the exit status is 120, because nothing read the failure of %d submits", count)
            sys.stderr = _FailingStderr(sys.stderr)

    def _await_workers(self) -> None:
        while self._workers:
            time.sleep(0.01)

    @contextlib.contextmanager
    def intercept_signals(self, loop: _Loop | None) -> Iterator[None]:
        if threading.current_thread() is not threading.main_thread():
            yield
            return
        if not self._workers_in_main_thread:
            for number in self._SIGNALS:
                self._original_handlers[number] = signal.signal(number, self._on_signal)
        self._workers_in_main_thread += 1
        received = None
        try:
            yield
        finally:
            self._workers_in_main_thread -= 1
            if not self._workers_in_main_thread:
                self._restore_handlers()
                received, self._received = self._received, None
                with self._lock:
                    if self._workers:
                        self._sigterm.watch()
        if received is None:
            return
        if callable(handler := signal.getsignal(received)):
            handler(received, None)
        elif loop:
            # Other tasks, such as a server, must not keep the process alive. The code after `work` gets a second.
            loop.call_later(1, signal.raise_signal, received)

    def _on_signal(self, number: int, _: object) -> None:
        self._received = self._received or number

    def _restore_handlers(self) -> None:
        while self._original_handlers:
            number, handler = self._original_handlers.popitem()
            if signal.getsignal(number) == self._on_signal:
                signal.signal(number, signal.SIG_DFL if handler is None else handler)

    def before_fork(self) -> None:
        """Delays a child's signals until it has the original handlers. A process pool ends it with SIGTERM."""
        self._before_fork.mask = signal.pthread_sigmask(signal.SIG_BLOCK, self._SIGNALS)

    def after_fork_in_parent(self) -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, self._before_fork.mask)

    def after_fork_in_child(self) -> None:
        self._restore_handlers()
        self._sigterm.close()
        self._reset()
        signal.pthread_sigmask(signal.SIG_SETMASK, self._before_fork.mask)


_shutdown = _Shutdown()
atexit.register(_shutdown.at_exit)


# HTTP


@dataclass(slots=True)
class _Reply:
    origin: str
    status: int  # 0 if there was no valid response.
    body: dict[str, Any]
    is_own: bool = False  # Whether it is from minikafka, and not from a proxy.
    retry_after: float = 0

    @property
    def is_too_large(self) -> bool:
        """Whether the request was too large for a slow link or for a proxy."""
        return self.status == 408 or (self.status == 413 and not self.is_own)

    def error(self) -> QueueError:
        message = self.body.get("message") or http.client.responses.get(self.status, "Error")
        if not self.status:
            return QueueError(f"{self.origin}: {message}")
        # The caller has sent a job, and knows nothing of its batch.
        message = str(message).removeprefix("jobs[0]: ")
        return QueueError(f"{message} ({self.status} from {self.origin})", self.status)


class _Broker:
    """One URL, and its idle connections."""

    # The URLs whose responses have had minikafka's header. Elsewhere, a proxy may drop it.
    _marking: ClassVar[set[str]] = set()

    def __init__(self, url: str, login: str | None, tls: Callable[[], ssl.SSLContext]) -> None:
        parts = _split_url(url)
        self._address = parts.netloc.rpartition("@")[2]
        self._prefix = parts.path.rstrip("/")
        self.origin = f"{parts.scheme}://{self._address}"
        self.url = self.origin + self._prefix
        login = login or (parts.username and unquote(f"{parts.username}:{parts.password or ''}"))
        self._basic = login and f"Basic {base64.b64encode(login.encode()).decode()}"
        self._tls = cache(tls) if parts.scheme == "https" else None
        if self._tls:
            self._tls()  # A wrong file fails now.
        self._idle: list[http.client.HTTPConnection] = []
        _reset_after_fork.add(self)
        weakref.finalize(self, _close_all, self._idle)

    def reset(self) -> None:
        _close_all(self._idle)
        if self._tls:
            self._tls.cache_clear()  # A web server's worker may let gevent replace the context's class.

    def request(self, path: str, body: bytes | None, token: str | None) -> _Reply:
        headers = {"Content-Type": "application/json"}
        if authorization := _bearer(token) if token else self._basic:
            headers["Authorization"] = authorization
        try:
            connection, is_reused = self._idle.pop(), True
        except IndexError:
            connection, is_reused = self._connect(), False
        try:
            # A server that refuses a large body can respond and close before it has read all of it.
            with contextlib.suppress(BrokenPipeError, ConnectionResetError):
                connection.request("POST" if body else "GET", self._prefix + path, body, headers)
            if connection.sock is None:
                raise ConnectionResetError("The connection was reset")
            response = connection.getresponse()
            content = _parse_json(response.read())
        except Exception as error:
            connection.close()
            # The broker or a proxy has closed an idle connection.
            if is_reused and isinstance(error, ConnectionError | ssl.SSLEOFError):
                return self.request(path, body, token)
            raise
        self._idle.append(connection)
        if response.status == 200 and not isinstance(content.get("jobs" if body else "topics"), list | dict):
            raise QueueError("The response is not from minikafka")
        if is_marked := "Minikafka-Api" in response.headers:
            self._marking.add(self.url)
        # A gateway's error can have the same body as the broker's.
        is_own_error = isinstance(content.get("message"), str) and (is_marked or self.url not in self._marking)
        is_own = response.status == 200 or is_own_error
        retry_after = response.getheader("Retry-After", "")
        pause = int(retry_after) if retry_after.isdecimal() else 0
        return _Reply(self.origin, response.status, content, is_own, pause)

    def _connect(self) -> http.client.HTTPConnection:
        if self._tls:
            return http.client.HTTPSConnection(self._address, timeout=_SILENCE_S, context=self._tls())
        return http.client.HTTPConnection(self._address, timeout=_SILENCE_S)


class _Connection:
    """Sends requests to one of the brokers, and changes to the next when that one fails."""

    # What has responded at each URL, to any queue of this process.
    _responders: ClassVar[dict[str, Literal["proxy", "minikafka"]]] = {}

    def __init__(self, urls: Sequence[str], options: QueueOptions) -> None:
        if not urls:
            raise ValueError("A queue needs a URL")
        user = options.get("user")
        login = user and f"{user}:{options.get('password', '')}"
        tls = partial(_tls_context, options.get("ca_file"), options.get("cert_file"), options.get("key_file"))
        self._brokers = [_Broker(url, login, tls) for url in urls]
        self._current = 0
        self._token = options.get("token")
        self._on_error = options.get("on_error") or _log_error
        self.loop: _Loop | None = None  # Where an AsyncQueue was last used.

    @property
    def has_responded(self) -> bool:
        return any(broker.url in self._responders for broker in self._brokers)

    @property
    def has_reached_broker(self) -> bool:
        return any(self._responders.get(broker.url) == "minikafka" for broker in self._brokers)

    def report(self, error: BaseException, job: Job | None = None) -> None:
        async def complete(result: Awaitable[object]) -> None:
            try:
                await result
            except Exception as failure:
                _log_error(failure, job)

        try:
            if inspect.isawaitable(result := self._on_error(error, job)):
                asyncio.run_coroutine_threadsafe(complete(result), self.loop or _shared_loop())
        except Exception as failure:
            _log_error(failure, job)

    def request(self, path: str, body: bytes | None = None) -> _Reply:
        """Sends a POST with the body, or else a GET. Never raises an exception."""
        index = self._current
        broker = self._brokers[index]
        try:
            reply = broker.request(path, body, self._token() if callable(self._token) else self._token)
            if reply.is_own or broker.url not in self._responders:
                self._responders[broker.url] = "minikafka" if reply.is_own else "proxy"
        except Exception as error:
            reply = _Reply(broker.origin, 0, {"message": _describe(error)})
        if not reply.is_own or reply.status >= 500:
            self._current = (index + 1) % len(self._brokers)
        return reply


class _Retries:
    """Decides whether and when a failed request is repeated."""

    def __init__(self, connection: _Connection, limit: float) -> None:
        self._connection = connection
        self._limit = limit
        self._reported_at = -math.inf
        self.reset()

    def reset(self) -> None:
        self._since = math.inf
        self._denied_since = math.inf  # Since when a proxy has denied every request.
        self._backoff = 0.05

    def pause_after(self, reply: _Reply, *, quietly: bool = False) -> float:
        """Returns the seconds until the next try, or raises the reply's error."""
        now = time.monotonic()
        self._since = min(self._since, now)
        is_denial = not reply.is_own and reply.status in (401, 403, 404)
        self._denied_since = min(self._denied_since, now) if is_denial else math.inf
        if self._is_final(reply, now):
            raise reply.error()
        if not quietly and now - self._reported_at > 30:
            self._reported_at = now
            self._connection.report(QueueError(f"Retrying: {reply.error()}", reply.status or None))
        self._backoff = min(self._backoff * 2, 1)
        # The random part spreads the clients that a restart has disconnected together.
        return min(reply.retry_after or self._backoff * random.uniform(0.5, 1), _MAX_PAUSE_S)

    def _is_final(self, reply: _Reply, now: float) -> bool:
        # While its broker restarts, a proxy can respond with any status.
        may_be_restart = not reply.is_own and self._connection.has_reached_broker
        is_temporary = reply.status in (0, 408, 429) or reply.status >= 500 or may_be_restart
        limit = self._limit if self._connection.has_responded else _FIRST_CONTACT_S
        return not is_temporary or now - self._since > limit or now - self._denied_since > _SEND_RETRY_S


def _split_url(url: str) -> SplitResult:
    """The error of `urlsplit` can quote the password, so it is dropped."""
    with contextlib.suppress(ValueError):
        parts = urlsplit(url)
        # After an unescaped / ? or # in a password, its first part would be logged as the address.
        has_split_login = "@" in parts.path + parts.query + parts.fragment
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0 and not has_split_login:
            return parts
    raise ValueError("The URL must look like http://localhost:8080, and a login in it must be percent-encoded")


def _bearer(token: str) -> str:
    """The error of `http.client` for a bad header would quote the token."""
    if not token.strip().isprintable():
        raise ValueError("The token contains a control character")
    return f"Bearer {token.strip()}"


def _tls_context(
    ca_file: str | os.PathLike[str] | None,
    cert_file: str | os.PathLike[str] | None,
    key_file: str | os.PathLike[str] | None,
) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=ca_file)
    if ca_file:
        # Since Python 3.13, this flag refuses the CA that a plain `openssl req -x509` writes.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if cert_file:
        context.load_cert_chain(cert_file, key_file)
    return context


def _close_all(connections: list[http.client.HTTPConnection]) -> None:
    while connections:
        connections.pop().close()


def _log_error(error: BaseException, job: Job | None) -> None:
    source = f"minikafka: job {job.partition}:{job.offset}, attempt {job.attempt}" if job else "minikafka"
    if isinstance(error, QueueError | Reject):
        _log.warning("%s: %s", source, error)
    else:
        _log.warning("%s: %s", source, _describe(error), exc_info=error)


# Helpers


def _check_options(call: str, options: Iterable[str]) -> None:
    """An ignored option could run a job too early or twice, so an unknown one is refused."""
    for name in options:
        if name not in _OPTIONS[call]:
            hint = f"ours is {_OUR_NAMES[name]}" if name in _OUR_NAMES else f"it has {', '.join(_OPTIONS[call])}"
            raise TypeError(f"{call} has no option '{name}'; {hint}")


_UNITS = {"d|days?": 86400, "h|hours?": 3600, "m|mins?|minutes?": 60, "s|secs?|seconds?": 1, "ms": 0.001}
_DURATION = re.compile(r"\+?(?=\d)" + "".join(rf"(?:(\d+(?:\.\d+)?) ?(?:{unit}) ?)?" for unit in _UNITS))


def _seconds(what: str, duration: Duration) -> float:
    if isinstance(duration, str) and (parts := _DURATION.fullmatch(duration)):
        return sum(float(number or 0) * unit for number, unit in zip(parts.groups(), _UNITS.values(), strict=True))
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if isinstance(seconds, int | float) and seconds >= 0:
        return seconds
    raise ValueError(f'{what} must be seconds, a timedelta or text such as "30s", not {duration!r}')


def _timeout_seconds(timeout: Duration | None) -> float | None:
    if timeout is None:
        return None
    if not (seconds := _seconds("timeout", timeout)):
        raise ValueError("timeout must be positive; None turns it off")
    return seconds if seconds < threading.TIMEOUT_MAX else None


def _parse_json(content: bytes) -> dict[str, Any]:
    """A proxy's error page is not JSON."""
    try:
        parsed = json.loads(content)
    except ValueError:
        return {}
    return parsed if isinstance(parsed, dict) else {}


def _path_segment(what: str, name: str) -> str:
    if not isinstance(name, str) or not name:
        raise ValueError(f"The {what} needs a name")
    return quote(name, safe="")


# A forked process, such as a web server's worker, must not use its parent's connections or send its jobs.
_reset_after_fork: weakref.WeakSet[_Sender | _Broker] = weakref.WeakSet()


def _after_fork() -> None:
    _shutdown.after_fork_in_child()
    for inherited in _reset_after_fork:
        inherited.reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_shutdown.before_fork, after_in_parent=_shutdown.after_fork_in_parent, after_in_child=_after_fork
    )
