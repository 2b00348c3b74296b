"""Makes the files that tests choose in a page."""

from playwright.async_api import FilePayload


def make_upload(name: str, content: bytes) -> FilePayload:
    return {"name": name, "mimeType": "", "buffer": content}
