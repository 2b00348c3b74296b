"""A suggestion box: an ordinary FastAPI application that keeps its data in the class's state."""

from typing import Annotated

from fastapi import FastAPI, HTTPException
from pydantic import BaseModel, Field

import ftweb

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server("suggestion-box", state={"suggestions": []}, on_quorum_loss="continue")
app = FastAPI(title="Suggestion box")

CAPACITY = 500
"""Anybody on the network can post, and every phone holds the whole list."""


class Suggestion(BaseModel):
    text: Annotated[str, Field(min_length=1, max_length=200)]


class Posted(Suggestion):
    id: int
    votes: int = 0


@app.get("/suggestions")
def suggestions() -> list[Posted]:
    return server.get_state()["suggestions"]


@app.post("/suggestions", status_code=201)
def suggest(suggestion: Suggestion) -> Posted:
    with server.change() as state:
        if len(state["suggestions"]) >= CAPACITY:
            raise HTTPException(409, "The box is full.")
        posted = Posted(id=len(state["suggestions"]) + 1, text=suggestion.text)
        state["suggestions"].append(posted.model_dump())
    return posted


@app.post("/suggestions/{number}/votes")
def vote(number: int) -> Posted:
    with server.change() as state:
        for posted in state["suggestions"]:
            if posted["id"] == number:
                posted["votes"] += 1
                return Posted(**posted)
    raise HTTPException(404, "There is no such suggestion.")


server.mount(app)
