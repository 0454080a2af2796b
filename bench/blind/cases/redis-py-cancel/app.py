# Like a web service: requests share a pool, and each has a deadline.
import asyncio
import random
import uuid

import redis.asyncio as redis


async def handle(db: "redis.Redis[str]", session: str) -> str | None:
    await db.set(session, session)
    return await db.get(session)


async def user(db: "redis.Redis[str]") -> None:
    while True:
        session = "session-" + uuid.uuid4().hex[:8]
        print("@begin requests", session)
        try:
            if (reply := await asyncio.wait_for(handle(db, session), 2)) != session:
                print(f"@fail session: {session} got {reply}")
        except (redis.RedisError, OSError, asyncio.TimeoutError) as error:
            print("error:", repr(error))
        print("@end requests", session)
        await asyncio.sleep(random.random() * 0.6)


async def main() -> None:
    db: "redis.Redis[str]" = redis.Redis(host="db", decode_responses=True)
    await asyncio.gather(user(db), user(db), user(db))


asyncio.run(main())
