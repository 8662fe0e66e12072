"""Sends, forks as a web server does, and then sends from both processes. Prints those jobs' offsets."""

import os
import sys

from minikafka import Queue

queue = Queue(sys.argv[1], "mails")
queue.send("opens a connection")
for _ in range(1000):
    queue.submit("waits during the fork")
child = os.fork()
for _ in range(100):
    os.write(1, b"%d\n" % queue.send("job").offset)
if child:
    sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
