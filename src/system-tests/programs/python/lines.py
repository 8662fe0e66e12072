"""The record format of RecordLine.java."""
import sys


def decode(data):
    return "NULL" if data is None else data.decode()


def encode(text):
    return None if text == "NULL" else text.encode()


def read_records():
    """Yields the timestamp, key, value and headers of each line of standard input."""
    for line in sys.stdin.read().splitlines():
        timestamp, key, value, headers = line.split("|")
        pairs = [header.split("=") for header in headers.split(",") if header]
        yield int(timestamp), encode(key), encode(value), [(k, encode(v)) for k, v in pairs]


def print_record(timestamp, key, value, headers):
    pairs = ",".join(f"{k}={decode(v)}" for k, v in headers or [])
    print(timestamp, decode(key), decode(value), pairs, sep="|", flush=True)
