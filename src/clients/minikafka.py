"""A client for minikafka's job queues. It needs Python 3.11 or later and nothing else: copy it into your project.

    queue = Queue("http://localhost:8080", "mails")
    queue.send({"to": "ada"}, key="order-17")
    queue.work("mailers", lambda job: send_mail(job.json()), concurrency=64)

The manual is docs/develop/http.md, and the protocol is docs/reference/jobs-openapi.yaml.
"""

from __future__ import annotations

import asyncio
import base64
import builtins
import contextlib
import http.client
import json
import logging
import math
import os
import random
import signal
import ssl
import threading
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import partial
from queue import Empty, SimpleQueue
from typing import Any, Literal, NamedTuple
from urllib.parse import quote, unquote, urlsplit

__all__ = ["Job", "Position", "Queue", "QueueError", "Reject"]

# The broker's limits for one request.
_MAX_JOBS = 500
_MAX_BYTES = 1024 * 1024
_MAX_ERROR_CHARS = 1024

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


class Position(NamedTuple):
    """Where a job is stored."""

    partition: int
    offset: int


class Queue:
    """A topic of jobs. Threads can share it, and it needs no closing."""

    def __init__(
        self,
        url: str | Sequence[str],
        topic: str,
        *,
        user: str | None = None,
        password: str = "",
        token: str | Callable[[], str] | None = None,
        ca_file: str | os.PathLike[str] | None = None,
        cert_file: str | os.PathLike[str] | None = None,
        key_file: str | os.PathLike[str] | None = None,
        on_error: Callable[[BaseException, Job | None], object] | None = None,
    ) -> None:
        """Connects on first use.

        Args:
            url: The broker's HTTP port, or those of a cluster's brokers.
            topic: The topic's name.
            user: Logs in with `password`. The URL can hold both instead.
            password: The user's password.
            token: A bearer token, or a function that returns the current one.
            ca_file: The certificates to trust.
            cert_file: A client certificate.
            key_file: The private key of `cert_file`.
            on_error: Learns of failed jobs, lost locks and retries. The default logs them.
        """
        urls = [url] if isinstance(url, str) else url
        if not urls:
            raise ValueError("A queue needs a URL")
        tls = partial(_tls_context, ca_file, cert_file, key_file)
        brokers = [_Broker(one, user and f"{user}:{password}", tls) for one in urls]
        self._connection = _Connection(brokers, token, on_error or _log_error)
        self._topic = _path_segment("topic", topic)
        self._sender = _Sender(self._connection, f"/v1/topics/{self._topic}/batch")

    def send(
        self,
        value: object,
        *,
        key: str | bytes | None = None,
        headers: Mapping[str, str | bytes | None] | None = None,
        at: datetime | timedelta | str | None = None,
    ) -> Position:
        """Stores a job, and returns when it is fsynced. A retry after a lost response can store it twice.

        Args:
            value: A string is sent as text, bytes as they are, and anything else as JSON.
            key: Jobs with the same key are stored in the order of their calls.
            headers: Further data for the worker.
            at: The due time in a schedule: a date, or a delay such as "+1d".
        """
        return self.submit(value, key=key, headers=headers, at=at).result()

    def submit(
        self,
        value: object,
        *,
        key: str | bytes | None = None,
        headers: Mapping[str, str | bytes | None] | None = None,
        at: datetime | timedelta | str | None = None,
    ) -> Future[Position]:
        """Starts a `send`, so that one thread can fill a request. Blocks while 32 MiB of jobs are unsent.

        Only the future tells whether the job was stored. In asyncio, await `asyncio.wrap_future(future)`.
        """
        return self._sender.add(_encode_job(_serialize(value), key, headers, at))

    def cancel(self, key: str | bytes) -> Position:
        """Cancels the job with this key in a schedule."""
        if key is None:
            raise TypeError("cancel needs the job's key")
        # With `at`, an ordinary topic refuses the request instead of storing an empty job.
        return self._sender.add(_encode_job(None, key, None, "now")).result()

    def work(
        self,
        group: str,
        handler: Callable[[Job], object],
        *,
        concurrency: int = 1,
        stop: threading.Event | None = None,
        grace: float = 8,
    ) -> None:
        """Runs the group's jobs until `stop` is set or, in the main thread, until SIGTERM or SIGINT.

        A job is done when its handler returns. If the handler raises an exception, the job is retried
        later, unless the exception is a `Reject`.

        Args:
            group: The workers of a group share the jobs.
            handler: Runs in another thread. A coroutine gets an event loop of its own.
            concurrency: How many jobs run at once.
            stop: Stops the worker.
            grace: How many seconds running jobs can take after a stop. The default fits into `docker stop`.

        Raises:
            QueueError: The broker refuses the worker, as for a wrong password or topic.
        """
        if not callable(handler):
            raise TypeError("The handler must be a function")
        if not isinstance(concurrency, int) or concurrency < 1:
            raise ValueError("concurrency must be a positive integer")
        if not grace >= 0:
            raise ValueError("grace must not be negative")
        path = f"/v1/groups/{_path_segment('group', group)}/topics/{self._topic}/work"
        worker = _Worker(self._connection, path, handler, concurrency, grace)
        with _intercepted_signals() as signals:
            worker.run(lambda: bool(signals) or (stop is not None and stop.is_set()))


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
        """Becomes true when this worker no longer holds the job, so that another may run it."""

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


class QueueError(Exception):
    """A refusal by the broker, or a failure to reach it."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status
        """The HTTP status, if there was a response."""


# Sending


@dataclass(slots=True)
class _Send:
    json: bytes
    result: Future[Position] = field(default_factory=Future)

    @property
    def cost(self) -> int:
        """The memory that the job takes while it waits."""
        return len(self.json) + 1500


class _Sender:
    """Sends jobs in batches: those that arrive while a request is in flight share the next one.

    One request is in flight at a time, so a retry cannot reorder jobs. Its thread lives only while
    jobs wait, so a process sends them all before it exits, and then exits by itself.
    """

    _MAX_HELD_BYTES = 32 * 1024 * 1024

    def __init__(self, connection: _Connection, path: str) -> None:
        self._connection = connection
        self._path = path
        self.reset()
        _reset_after_fork.add(self)

    def reset(self) -> None:
        self._has_space = threading.Condition()
        self._waiting: deque[_Send] = deque()
        self._held_bytes = 0
        self._thread: threading.Thread | None = None

    def add(self, encoded: bytes) -> Future[Position]:
        job = _Send(encoded)
        job.result.set_running_or_notify_cancel()
        with self._has_space:
            # A future's callback runs in the sender's thread, which must not wait for itself.
            while self._held_bytes > self._MAX_HELD_BYTES and threading.current_thread() is not self._thread:
                self._has_space.wait()
            if self._thread is None:
                thread = threading.Thread(target=self._run, name="minikafka-sender", daemon=False)
                thread.start()
                self._thread = thread
            self._held_bytes += job.cost
            self._waiting.append(job)
        return job.result

    def _run(self) -> None:
        while batch := self._next_batch():
            try:
                self._store(batch)
            except Exception as error:
                # The waiting jobs would fail in the same way, each batch after its own retries.
                with self._has_space:
                    batch += self._waiting
                    self._waiting.clear()
                for job in batch:
                    if not job.result.done():
                        job.result.set_exception(error)
            with self._has_space:
                self._held_bytes -= sum(job.cost for job in batch)
                self._has_space.notify_all()

    def _next_batch(self) -> list[_Send]:
        batch: list[_Send] = []
        size = 0
        with self._has_space:
            while self._waiting and len(batch) < _MAX_JOBS:
                size += len(self._waiting[0].json) + 1
                if batch and size > _MAX_BYTES:
                    break
                batch.append(self._waiting.popleft())
            if not batch:
                self._thread = None
        return batch

    def _store(self, jobs: list[_Send]) -> None:
        """Completes each job's future, or raises an error that is not the fault of any one job."""
        retries = _Retries(self._connection, _SEND_RETRY_S)
        while True:
            reply = self._connection.post(self._path, b'{"jobs":[%b]}' % b",".join(job.json for job in jobs))
            # A 503 can have stored the jobs of some partitions.
            for job, result in zip(jobs, reply.body.get("jobs", ()), strict=False):
                if "offset" in result:
                    job.result.set_result(Position(result["partition"], result["offset"]))
            jobs = [job for job in jobs if not job.result.done()]
            if not jobs:
                return
            if reply.status not in (400, 409, 413):
                time.sleep(retries.pause_after(reply))
            elif len(jobs) == 1:
                jobs[0].result.set_exception(reply.error())
                return
            else:
                # Nothing was stored. Halving finds the bad jobs, and also fits a proxy's lower limit.
                self._store(jobs[: len(jobs) // 2])
                jobs = jobs[len(jobs) // 2 :]


def _serialize(value: object) -> str | bytes:
    if value is None:
        raise TypeError("A job needs a value, not None")
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    return value if isinstance(value, str) else _to_json(value)


def _encode_job(
    value: str | bytes | None,
    key: str | bytes | None,
    headers: Mapping[str, str | bytes | None] | None,
    at: datetime | timedelta | str | None,
) -> bytes:
    fields = [_encode_field("value", value)]
    if key is not None:
        fields.append(_encode_field("key", key))
    if isinstance(at, datetime):
        at = at.astimezone(UTC).isoformat(timespec="milliseconds")
    elif isinstance(at, timedelta):
        at = f"+{max(0, at // timedelta(milliseconds=1))}ms"
    if at is not None:
        fields.append(f'"at":{_to_json(at)}')
    if headers:
        pairs = (f"{{{_encode_field('key', k)},{_encode_field('value', v)}}}" for k, v in headers.items())
        fields.append(f'"headers":[{",".join(pairs)}]')
    return f"{{{','.join(fields)}}}".encode()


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


class _Update(NamedTuple):
    action: Literal["accept", "release", "reject", "return", "renew"]
    receipt: str
    job: Job
    error: str | None = None


class _Worker:
    """Runs one call of `work`. Each of its `concurrency` slots goes through these states:

        free -> requested -> running -> finished -> requested again, by the request that settles its job

    One request in flight settles and renews, and never waits. A second one polls for the slots that
    the first could not fill. Both ask only for free slots, so every job starts when it arrives.

    Only the thread of `run` touches this state. Requests and handlers run in `_Threads`.
    """

    # How often an idle worker looks at the time and at its stop event.
    _TICK_S = 0.1

    def __init__(
        self, connection: _Connection, path: str, handler: Callable[[Job], object], concurrency: int, grace: float
    ) -> None:
        self._connection = connection
        self._path = path
        self._handler = handler
        self._concurrency = concurrency
        self._grace = grace
        self._retries = _Retries(connection, math.inf)
        self._threads = _Threads()

        self._requested = 0
        self._running = 0  # Includes the handlers whose locks are gone.
        self._held: dict[str, Job] = {}  # The running jobs that this worker holds, by receipt.
        self._finished: list[_Update] = []
        self._renewals: list[_Update] = []
        self._in_flight: set[Literal["settle", "poll"]] = set()

        self._state: Literal["working", "stopping", "overdue"] = "working"
        self._renew_every = self._renew_at = self._hand_back_at = math.inf
        self._refusal: QueueError | None = None

    def run(self, should_stop: Callable[[], bool]) -> None:
        callbacks: list[Callable[[], None]] = []
        with contextlib.closing(self._threads):
            while True:
                if should_stop():
                    self._stop()
                for callback in callbacks:
                    callback()
                self._check_time()
                self._step()
                if self._state != "working" and not (self._in_flight or self._held):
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
        if now >= self._hand_back_at:
            self._state = "overdue"
            for receipt, job in list(self._held.items()):
                self._finish(_Update("return", receipt, job))
                job.lost = True
        if now >= self._renew_at:
            self._renew_at = now + self._renew_every
            self._renewals = [_Update("renew", receipt, job) for receipt, job in self._held.items()]

    def _step(self) -> None:
        if "settle" not in self._in_flight:
            renewals = [update for update in self._renewals if update.receipt in self._held]
            updates, self._renewals = renewals[:_MAX_JOBS], renewals[_MAX_JOBS:]
            space = _MAX_JOBS - len(updates)
            updates += self._finished[:space]
            del self._finished[:space]
            if updates:
                self._request("settle", updates)
        if "poll" not in self._in_flight and self._free_slots():
            self._request("poll", [])

    def _free_slots(self) -> int:
        if self._state != "working":
            return 0
        free = self._concurrency - self._requested - self._running - len(self._finished)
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
        self._threads.start(partial(self._connection.post, path, _encode_updates(updates)), on_reply)

    def _receive(self, body: Mapping[str, Any], updates: list[_Update]) -> None:
        self._retries.reset()
        if gone := set(body.get("gone", ())):
            self._lose([update for update in updates if update.receipt in gone])
        # All running jobs are renewed together, three times in the shortest lock that the group has had.
        if (interval := body.get("lockMs", math.inf) / 3000) < self._renew_every:
            self._renew_every = interval
            self._renew_at = time.monotonic() + (0 if self._held else interval)
        for wire in body["jobs"]:
            self._start(Job(wire), wire["receipt"])

    def _recover(self, reply: _Reply, updates: list[_Update], slots: int) -> float:
        """Puts a failed request's updates back for the next one, unless that would fail too. Returns the pause."""
        outcomes = [update for update in updates if update.action != "renew"]
        renewals = [update for update in updates if update.action == "renew"]
        if self._state == "overdue":
            self._lose(outcomes)
            return 0
        try:
            pause = self._retries.pause_after(reply)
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
        self._renewals = self._renewals or renewals
        return pause

    def _lose(self, unconfirmed: list[_Update]) -> None:
        for action, receipt, job, _ in unconfirmed:
            # A job that has finished meanwhile is reported with its outcome.
            if action != "renew" or self._held.pop(receipt, None) is not None:
                job.lost = True
                error = QueueError(f"The broker did not confirm '{action}', so the job may run again")
                self._connection.report(error, job)

    def _start(self, job: Job, receipt: str) -> None:
        self._held[receipt] = job
        if self._state == "working":
            self._running += 1
            self._threads.start(partial(self._handle, job), partial(self._on_handled, job, receipt))
        else:
            self._finish(_Update("return", receipt, job))

    def _handle(self, job: Job) -> BaseException | None:
        try:
            result = self._handler(job)
            if result is not None and asyncio.iscoroutine(result):
                asyncio.run(result)
        except BaseException as error:
            return error
        return None

    def _on_handled(self, job: Job, receipt: str, error: BaseException | None) -> None:
        self._running -= 1
        if error is not None and not job.lost:
            self._connection.report(error, job)
        if error is None:
            self._finish(_Update("accept", receipt, job))
        elif isinstance(error, Reject):
            self._finish(_Update("reject", receipt, job, _describe(error)))
        elif self._state == "working":
            self._finish(_Update("release", receipt, job, _describe(error)))
        else:
            # A shutdown also ends child processes and connections, which is not the job's fault.
            self._finish(_Update("return", receipt, job))

    def _finish(self, outcome: _Update) -> None:
        if self._held.pop(outcome.receipt, None):
            self._finished.append(outcome)


def _encode_updates(updates: list[_Update]) -> bytes:
    body: dict[str, list[object]] = {}
    for action, receipt, _, error in updates:
        body.setdefault(action, []).append(receipt if error is None else {"receipt": receipt, "error": error})
    return _to_json(body).encode(errors="replace")


def _describe(error: BaseException) -> str:
    return f"{type(error).__name__}: {error}"[:_MAX_ERROR_CHARS]


class _Threads:
    """Runs each task at once in an idle or new thread, and gives its callback to the owner's thread.

    Unlike a ThreadPoolExecutor's, these threads do not keep the process alive for a job that was handed back.
    """

    def __init__(self) -> None:
        self._tasks: SimpleQueue[tuple[Callable[[], Any], Callable[[Any], None]] | None] = SimpleQueue()
        self._callbacks: SimpleQueue[Callable[[], None]] = SimpleQueue()
        self._threads = self._busy = 0

    def start(self, task: Callable[[], Any], callback: Callable[[Any], None]) -> None:
        """The task must not raise an exception."""
        if self._busy == self._threads:
            threading.Thread(target=self._serve, name="minikafka-worker", daemon=True).start()
            self._threads += 1
        self._busy += 1
        self._tasks.put((task, callback))

    def wait(self, timeout: float) -> list[Callable[[], None]]:
        """Waits for a task to end, and returns the callbacks of all that have ended."""
        try:
            callbacks = [self._callbacks.get(timeout=timeout)]
        except Empty:
            return []
        callbacks += [self._callbacks.get() for _ in range(self._callbacks.qsize())]
        self._busy -= len(callbacks)
        return callbacks

    def close(self) -> None:
        for _ in range(self._threads):
            self._tasks.put(None)

    def _serve(self) -> None:
        for task, callback in iter(self._tasks.get, None):
            self._callbacks.put(partial(callback, task()))


@contextlib.contextmanager
def _intercepted_signals() -> Iterator[list[int]]:
    """Collects SIGTERM and SIGINT, and afterwards passes the first to the application's handler, if it has one."""
    received: list[int] = []
    is_main = threading.current_thread() is threading.main_thread()
    numbers = (signal.SIGTERM, signal.SIGINT) if is_main else ()
    previous = {number: signal.signal(number, lambda caught, _: received.append(caught)) for number in numbers}
    try:
        yield received
    finally:
        for number, handler in previous.items():
            signal.signal(number, signal.SIG_DFL if handler is None else handler)
    if received and callable(signal.getsignal(received[0])):
        signal.raise_signal(received[0])


# HTTP


@dataclass(slots=True)
class _Reply:
    origin: str
    status: int  # 0 if there was no valid response.
    body: dict[str, Any]
    retry_after: float = 0

    def error(self) -> QueueError:
        message = self.body.get("message") or http.client.responses.get(self.status)
        if not self.status:
            return QueueError(f"{self.origin}: {message}")
        return QueueError(f"{message} ({self.status} from {self.origin})", self.status)


class _Broker:
    """One URL, and its idle connections."""

    def __init__(self, url: str, login: str | None, tls: Callable[[], ssl.SSLContext]) -> None:
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError("The URL must look like http://localhost:8080")
        address = parts.netloc.rpartition("@")[2]
        self.origin = f"{parts.scheme}://{address}"
        self._prefix = parts.path.rstrip("/")
        login = login or (parts.username and unquote(f"{parts.username}:{parts.password or ''}"))
        self._basic = login and f"Basic {base64.b64encode(login.encode()).decode()}"
        self._connect: Callable[[], http.client.HTTPConnection] = (
            partial(http.client.HTTPSConnection, address, timeout=_SILENCE_S, context=tls())
            if parts.scheme == "https"
            else partial(http.client.HTTPConnection, address, timeout=_SILENCE_S)
        )
        self._idle: list[http.client.HTTPConnection] = []
        _reset_after_fork.add(self)
        weakref.finalize(self, _close_all, self._idle)

    def reset(self) -> None:
        _close_all(self._idle)

    def post(self, path: str, body: bytes, token: str | None) -> _Reply:
        headers = {"Content-Type": "application/json"}
        if authorization := f"Bearer {token}" if token else self._basic:
            headers["Authorization"] = authorization
        try:
            connection, is_reused = self._idle.pop(), True
        except IndexError:
            connection, is_reused = self._connect(), False
        try:
            connection.request("POST", self._prefix + path, body, headers)
            response = connection.getresponse()
            content = _parse_json(response.read())
        except Exception as error:
            connection.close()
            # The broker or a proxy has closed an idle connection.
            if is_reused and isinstance(error, ConnectionError | ssl.SSLEOFError):
                return self.post(path, body, token)
            raise
        self._idle.append(connection)
        if response.status == 200 and not isinstance(content.get("jobs"), list):
            raise QueueError("The response is not from minikafka")
        retry_after = response.getheader("Retry-After", "")
        return _Reply(self.origin, response.status, content, int(retry_after) if retry_after.isdecimal() else 0)


class _Connection:
    """Posts JSON to one of the brokers, and changes to the next when that one fails."""

    def __init__(
        self,
        brokers: list[_Broker],
        token: str | Callable[[], str] | None,
        on_error: Callable[[BaseException, Job | None], object],
    ) -> None:
        self._brokers = brokers
        self._current = 0
        self._token = token
        self._on_error = on_error
        self.has_responded = False

    def report(self, error: BaseException, job: Job | None = None) -> None:
        try:
            self._on_error(error, job)
        except Exception as failure:
            _log_error(failure, job)

    def post(self, path: str, body: bytes) -> _Reply:
        """Never raises an exception."""
        index = self._current
        broker = self._brokers[index]
        try:
            reply = broker.post(path, body, self._token() if callable(self._token) else self._token)
            self.has_responded = True
        except Exception as error:
            reply = _Reply(broker.origin, 0, {"message": str(error) or repr(error)})
        if reply.status == 0 or reply.status >= 500:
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
        self._backoff = 0.05

    def pause_after(self, reply: _Reply) -> float:
        """Returns the seconds until the next try, or raises the reply's error."""
        now = time.monotonic()
        self._since = min(self._since, now)
        limit = self._limit if self._connection.has_responded else _FIRST_CONTACT_S
        if reply.status not in (0, 408, 429, 500, 502, 503, 504) or now - self._since > limit:
            raise reply.error()
        if now - self._reported_at > 30:
            self._reported_at = now
            self._connection.report(QueueError(f"Retrying: {reply.error()}", reply.status or None))
        self._backoff = min(self._backoff * 2, 1)
        # The random part spreads the clients that a restart has disconnected together.
        return min(reply.retry_after or self._backoff * random.uniform(0.5, 1), _MAX_PAUSE_S)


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
    _log.warning("%s: %s", source, error, exc_info=None if isinstance(error, QueueError | Reject) else error)


# Helpers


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
    for inherited in _reset_after_fork:
        inherited.reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
