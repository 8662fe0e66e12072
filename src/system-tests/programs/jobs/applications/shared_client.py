"""An asyncio application whose jobs share the connections of one httpx client."""

import asyncio
import os

import httpx

from minikafka import AsyncQueue


async def main():
    queue = AsyncQueue(os.environ["URL"], os.environ["TOPIC"])
    async with httpx.AsyncClient(trust_env=False) as http:

        async def handle(job):
            (await http.get(f"{os.environ['URL']}/v1/groups/{os.environ['TOPIC']}")).raise_for_status()
            print("started", job.text(), flush=True)
            if job.text() == "hangs":
                await asyncio.sleep(600)

        await asyncio.gather(*(queue.send(value) for value in 5 * ["quick"] + ["hangs"]))
        await queue.work(handle, grace=1)


asyncio.run(main())
