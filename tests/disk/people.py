"""Users of the app in ``accounts``, who check all that they see."""

import random

from tests.disk.sides import select


class Person:
    """Has a browser with cookies, or a script with a token."""

    def __init__(self, name, sides, *, side=0, has_token=False):
        self.name, self.side, self.has_token = name, side, has_token
        self.http = sides.make_client(lambda: self.side)

    async def enter(self, how):
        answer = await self.http.post(f"/{how}/{self.name}")
        if self.has_token and answer.status_code == 200:
            self.http.cookies.clear()
            self.http.headers["authorization"] = f"Bearer {answer.json()['token']}"
            await self.list_notes()
        return answer.status_code == 200

    async def list_notes(self):
        """The own notes by their ids; None if logged out."""
        answer = await self.http.get("/notes")
        if answer.status_code == 401:
            return None
        assert answer.json()["name"] == self.name, "logged in as somebody else"
        notes = dict(answer.json()["notes"])
        assert all(text.startswith(f"{self.name}:") for text in notes.values()), notes
        return notes

    async def write(self, method, path, text=""):
        answer = await self.http.request(method, path, content=text)
        assert answer.status_code == 200, answer.text


class Story:
    """A seeded run of sign-ups, logins, notes, splits, merges and restarts."""

    def __init__(self, sides, seed, *, tokens=False):
        self.sides, self.draw, self.tokens = sides, random.Random(seed), tokens
        self.people = []
        self.texts = set()
        """Acknowledged, and neither changed nor deleted since by their owners."""
        self._count = 0

    async def run(self, *, splits, steps):
        draw = self.draw
        for _ in range(splits):
            await self._act(draw.randrange(steps), [0, 1])
            await self.sides.split()
            busy = draw.choice([[0], [1], [0, 1], [0, 1], [0, 1]])
            await self._act(draw.randrange(steps), busy)
            if draw.random() < 0.3:
                await self.sides.restart(draw.randrange(2))
            await self._act(draw.randrange(steps), busy)
            before = self.sides.list_told_files()
            await self.sides.merge(draw.randrange(2))
            if len(busy) == 1:
                assert self.sides.list_told_files() == before, "only one side has written"
            if draw.random() < 0.3:
                await self.sides.restart(0)
            await self.check()

    async def _act(self, steps, sides):
        draw = self.draw
        for _ in range(steps):
            self._count += 1
            if not self.people or draw.random() < 0.15:
                has_token = self.tokens and draw.random() < 0.4
                person = Person(f"user{self._count}", self.sides, has_token=has_token)
                person.side = draw.choice(sides)
                assert await person.enter("signup")
                self.people.append(person)
                continue
            person = draw.choice(self.people)
            if person.side not in sides or draw.random() < 0.2:
                if person.has_token and self.sides.is_split:
                    continue  # the other side cannot know of a new token yet
                person.side = draw.choice(sides)
            if (notes := await person.list_notes()) is None or draw.random() < 0.1:
                await person.enter("login")
            else:
                await self._change_a_note(person, notes)

    async def _change_a_note(self, person, notes):
        draw, text = self.draw, f"{person.name}:{self._count}"
        query = "?flash" if draw.random() < 0.3 and not person.has_token else ""
        method = draw.choice(["POST", "POST", "PUT", "DELETE"]) if notes else "POST"
        if method == "POST":
            await person.write(method, f"/notes{query}", text)
        else:
            number = draw.choice(list(notes))
            await person.write(method, f"/notes/{number}{query}", text)
            self.texts.discard(notes[number])
        if method != "DELETE":
            self.texts.add(text)

    async def check(self):
        """Nobody has another's account or row, and nothing is lost in silence."""
        for person in self.people:
            await person.list_notes()
        present = await self.sides.read_database()
        files = [present, *(path.read_bytes() for path in self.sides.list_told_files())]
        owned = "SELECT name, text FROM note LEFT JOIN user ON user.id = owner"
        rows = select(present, owned)
        assert all(text.startswith(f"{name}:") for name, text in rows), rows
        assert len(rows) == len(set(rows)), "a note counts twice"
        assert self.texts <= {text for data in files for _, text in select(data, owned)}
        names = {name for data in files for (name,) in select(data, "SELECT name FROM user")}
        assert {person.name for person in self.people} <= names
