"""The link between a bridge and its native host."""

from ftweb.native.link import HELLO_BYTES, HostLink, MessageKind, encode


class Transport:
    is_aborted = False

    def abort(self):
        self.is_aborted = True


def open_link():
    link, transport, got = HostLink(), Transport(), []
    link.on_message = lambda *message: got.append(message)
    link.connection_made(transport)
    return link, transport, got


async def test_messages_arrive_whole_however_they_are_cut():
    messages = [
        (MessageKind.FRAME, b"one"),
        (MessageKind.HTTP, b""),
        (MessageKind.MESSAGE, bytes(300)),
    ]
    stream = b"".join(encode(*message) for message in messages)
    for size in (1, 4, 7, len(stream)):
        link, _, got = open_link()
        for start in range(0, len(stream), size):
            link.data_received(stream[start : start + size])
        assert got == messages


async def test_a_stranger_is_cut_off_without_being_read():
    link, transport, got = open_link()
    link.limit = HELLO_BYTES
    link.data_received(b"GET / HTTP/1.1\r\n\r\n")
    link.data_received(encode(MessageKind.HELLO, b"{}"))
    assert (transport.is_aborted, got) == (True, [])
