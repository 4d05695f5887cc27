"""A FastAPI service. Start it with: gunicorn --preload --workers 4 -k uvicorn_worker.UvicornWorker 'shop:start()'"""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import FastAPI

from flags_mesh import FlagsClient


def checkout_page(flags: FlagsClient, user: str) -> str:
    return "new" if flags.is_enabled("new-checkout", {"targetingKey": user}) else "old"


def start() -> FastAPI:
    flags = FlagsClient.connect(os.environ["FLAGS_URL"].split(","), api_key=os.environ.get("FLAGS_API_KEY"))

    @asynccontextmanager
    async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
        yield
        flags.close()

    app = FastAPI(lifespan=lifespan)

    @app.get("/checkout")
    async def checkout(user: str) -> str:
        return checkout_page(flags, user)

    @app.post("/orders")
    async def order(user: str) -> None:
        flags.track("purchase", {"targetingKey": user}, 9.5)

    return app
